using Actors.Sagas;

namespace Actors.Exceptions;

/// <summary>An exception of Actors on its way to another process. Each type of exception fills only the members that it has.</summary>
[GenerateSerializer, Alias("Actors.Exceptions.ExceptionSurrogate")]
internal struct ExceptionSurrogate
{
    [Id(0)]
    public string TypeName { get; set; }

    [Id(1)]
    public string Message { get; set; }

    [Id(2)]
    public string? StackTrace { get; set; }

    /// <summary>The inner exception as text, for a receiver that cannot read <see cref="Inner"/>.</summary>
    [Id(3)]
    public Exception? InnerStandIn { get; set; }

    [Id(4)]
    public int HResult { get; set; }

    [Id(5)]
    public Dictionary<object, object?>? Data { get; set; }

    /// <summary>The serialized inner exception; null if there is none, or Orleans does not allow it.</summary>
    [Id(6)]
    public byte[]? Inner { get; set; }

    [Id(7)]
    public Refusal? Refusal { get; set; }

    [Id(8)]
    public bool AttemptUnanswered { get; set; }

    [Id(9)]
    public string? RefusedBy { get; set; }

    [Id(10)]
    public string? EntityType { get; set; }

    [Id(11)]
    public string? EntityId { get; set; }

    [Id(12)]
    public SagaDescription? Saga { get; set; }

    [Id(13)]
    public TimeSpan? RetryAfter { get; set; }

    [Id(14)]
    public string? Step { get; set; }

    [Id(15)]
    public string? Code { get; set; }

    [Id(16)]
    public string? JsonPath { get; set; }

    [Id(17)]
    public bool IsMissing { get; set; }

    [Id(18)]
    public bool IsTransient { get; set; }
}
