using Actors.Commands;

namespace Actors.Sagas;

#pragma warning disable CA1040 // The interface ties an input to its saga, so that the compiler can check a start.

/// <summary>
/// The input of <typeparamref name="TSaga"/>. An input that names its saga can start no other one, and the start needs no type argument:
/// <code>
/// public sealed record PlaceOrderInput(string Sku, int Quantity) : ISagaInput&lt;PlaceOrder&gt;;
/// </code>
/// </summary>
/// <typeparam name="TSaga">The saga class, such as <c>PlaceOrder</c>.</typeparam>
public interface ISagaInput<TSaga> : IStartInput<TSaga>
    where TSaga : SagaDefinition;
