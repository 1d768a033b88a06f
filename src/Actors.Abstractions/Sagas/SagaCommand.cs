using System.Collections.Immutable;
using Actors.Commands;
using Actors.Contracts;
using Actors.Security;

namespace Actors.Sagas;

/// <summary>A command that a step sends.</summary>
/// <param name="Kind">The kind of record that it is sent to, such as "entity/stock", or one of the constants.</param>
/// <param name="Key">The key of that record or of the grain, or the address of the HTTP request.</param>
/// <param name="Name">The command's name in kebab case, or the HTTP method.</param>
/// <param name="Body">The command as JSON text. Empty: an HTTP request without a body.</param>
public readonly record struct SagaCommand(string Kind, string Key, string Name, string Body)
{
    /// <summary>The target is a service outside of the cluster.</summary>
    public const string HttpKind = "http";

    /// <summary>The target is a method of the application: of a service in the silo, or of a grain.</summary>
    public const string MethodKind = "method";

    /// <summary>The step waits for a signal, whose payload is its result.</summary>
    public const string SignalKind = "signal";

    /// <summary>The step waits until its time is over.</summary>
    public const string DelayKind = "delay";

    /// <summary>The step decides a condition. The body is the decision, "true" or "false".</summary>
    public const string ConditionKind = "condition";

    /// <summary>The step emits an event. The name is its type.</summary>
    public const string EventKind = "event";

    /// <summary>The step can fail its saga. The name is then the code, and the body the message.</summary>
    public const string FailKind = "fail";

    /// <summary>The step takes a lock, whose name is the key.</summary>
    internal const string LockKind = "lock";

    /// <summary>The headers of the HTTP request.</summary>
    public ImmutableDictionary<string, string>? Headers { get; init; }

    /// <summary>Calls the method. Returns its result as JSON text.</summary>
    public Func<IServiceProvider, CancellationToken, Task<string>>? Method { get; init; }

    /// <summary>As <see cref="Method"/>, and tells the method about its attempt.</summary>
    internal Func<IServiceProvider, StepInvocation?, CancellationToken, Task<WrittenValue>>? Invoke { get; init; }

    /// <summary>The service or the grain interface whose method is called.</summary>
    internal Type? Callee { get; init; }

    /// <summary>The attempt in which the method is called.</summary>
    internal StepInvocation? Invocation { get; init; }

    /// <summary>How many calls of the step a silo makes at once; null if the step sets no limit.</summary>
    internal int? ConcurrencyMax { get; init; }

    /// <summary>The limit from which each attempt takes a permit; null if the step sets none.</summary>
    internal StepRateLimit? RateLimit { get; init; }

    /// <summary>How long the target remembers the key, as the request or else its step declares it; null if neither does.</summary>
    internal TimeSpan? KeyLifetime { get => Http?.KeyLifetime ?? field; init; }

    /// <summary>The options of the HTTP request.</summary>
    internal HttpCommand? Http { get; init; }

    /// <summary>The attempt in which the HTTP request is sent.</summary>
    internal HttpAttempt? Attempt { get; init; }

    /// <summary>Who sends the command to an entity or a child.</summary>
    internal CalledBy Sender { get; init; }

    /// <summary>Calls a child or a lock. Neither takes commands, because only sagas may make these calls.</summary>
    internal Func<IGrainFactory, CancellationToken, Task<CommandReply>>? Send { get; init; }

    /// <summary>Whether a kind is that of a saga, which the step starts as its child.</summary>
    internal static bool IsChild(string? kind) => kind?.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal) is true;

    /// <summary>The time that a wait has computed, or null.</summary>
    internal SagaTime? Time { get; private init; }

    /// <summary>The data of the event that the step emits, or null.</summary>
    internal object? Event { get; private init; }

    internal static SagaCommand NotFailing { get; } = new(FailKind, "", "", "");

    internal static SagaCommand Failing(string code, string? detail) => new(FailKind, "", code, detail ?? "The saga has failed itself.");

    internal static SagaCommand Emitting(string type, object data) => new(EventKind, "", type, "") { Event = data };

    internal static SagaCommand Timed(string kind, SagaTime time) => new(kind, "", "", "") { Time = time };

    internal static SagaCommand Decided(bool isTrue) => new(ConditionKind, "", "", ActorsJson.Write(isTrue));

    /// <summary>Returns what is wrong with the key, or null.</summary>
    public static Refusal? ValidateKey(string kind, string key) => kind switch
    {
        MethodKind or SignalKind or DelayKind or ConditionKind => null,
        EventKind or FailKind => null,
        HttpKind => Uri.TryCreate(key, UriKind.Absolute, out var address) && (address.Scheme == Uri.UriSchemeHttps || address.Scheme == Uri.UriSchemeHttp)
            ? null
            : new Refusal(ActorsErrorCode.InvalidRequest, "The address is not valid. Use one such as 'https://payments.example/charges'."),
        _ => Names.Validate("key", key),
    };
}
