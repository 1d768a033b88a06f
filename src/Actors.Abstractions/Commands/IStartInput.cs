namespace Actors.Commands;

#pragma warning disable CA1040 // The interface ties an input to its saga, so that the compiler can check a handler's start.

/// <summary>
/// What a handler can start <typeparamref name="TSaga"/> with. Implement <c>ISagaInput&lt;TSaga&gt;</c>, which extends it.
/// </summary>
/// <typeparam name="TSaga">The saga class.</typeparam>
public interface IStartInput<TSaga>;
