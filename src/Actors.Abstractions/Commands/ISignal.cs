namespace Actors.Commands;

/// <summary>The handle of a saga's signal, whatever its payload. Declare one as a <c>SagaSignal&lt;TPayload&gt;</c>.</summary>
public interface ISignal
{
    /// <summary>The name of the signal.</summary>
    string Name { get; }

    /// <summary>The type of its payload.</summary>
    Type PayloadType { get; }
}
