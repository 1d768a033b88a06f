namespace Actors.Testing;

/// <summary>A run of a <see cref="SagaLab"/> has failed. The message has its fault, what was wrong, and the calls of the saga.</summary>
public sealed class SagaLabException : Exception
{
    internal SagaLabException(string fault, IEnumerable<string> log, Exception cause)
        : base(string.Join(Environment.NewLine, [$"The run failed when {fault}.", cause.Message, "What happened:", .. log.Select(line => $"  {line}")]), cause)
        => Fault = fault;

    /// <inheritdoc cref="SagaLabRun.Fault"/>
    public string Fault { get; }
}
