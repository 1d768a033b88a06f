using System.Collections.Concurrent;
using System.Collections.Immutable;
using Actors.Contracts;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>A job that is to be enqueued. The client, the outbox and the HTTP API all read their arguments through it.</summary>
/// <param name="Name">The job's name.</param>
/// <param name="Id">The job's id.</param>
/// <param name="Input">The input as JSON text.</param>
/// <param name="DueAt">When the job is due; null for at once.</param>
/// <param name="Tags">The tags.</param>
internal sealed record JobRequest(string Name, string Id, string Input, DateTimeOffset? DueAt, ImmutableArray<string> Tags)
{
    /// <summary>A time that was computed just before the call, or by another clock, stays the job's due time.</summary>
    private static readonly TimeSpan PastMax = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Year = TimeSpan.FromDays(366);

    private static readonly ConcurrentDictionary<Type, (string Job, string Type)> NamesOfInputs = new();

    /// <inheritdoc cref="EnqueueJob.IsTyped"/>
    internal bool IsTyped { get; init; }

    /// <inheritdoc cref="EnqueueJob.InputType"/>
    internal string? InputType { get; init; }

    /// <summary>What happens to the run that waits under the key; null if <see cref="Id"/> is no key.</summary>
    internal KeyRule? KeyRule { get; init; }

    /// <summary>Returns the request, and why it cannot be enqueued or null. The job has the name of the input's own type.</summary>
    internal static (JobRequest Request, Refusal? Refusal) Read(object input, JobOptions? options, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(input);
        var type = input.GetType();
        if (!NamesOfInputs.TryGetValue(type, out var names))
        {
            if (ValidateInputType(type) is { } wrong) return (new JobRequest("", "", "", DueAt: null, []), wrong);
            names = NamesOfInputs[type] = (JobAttribute.NameOf(type), NameOfType(type));
        }

        var (request, refusal) = Read(names.Job, RequestJson.Write(input), options, now);
        return (request with { IsTyped = true, InputType = names.Type }, refusal);
    }

    /// <summary>Returns the request, and why it cannot be enqueued or null.</summary>
    internal static (JobRequest Request, Refusal? Refusal) Read(string name, string input, JobOptions? options, DateTimeOffset now)
    {
        options ??= new JobOptions();
        var request = new JobRequest(name, IdOf(options), input, DueAt: null, [.. options.Tags ?? []]) { KeyRule = RuleOf(options) };
        var refusal = Names.ValidateType("job name", name)
            ?? ValidateKey(options)
            ?? Names.Validate(options.Key is null ? "job id" : "job key", request.Id)
            ?? ScopedKeys.Validate(request.Id)
            ?? SagaRules.ValidateTags(request.Tags)
            ?? ValidateSize(input)
            ?? ValidateTime(options, now);
        return refusal is null ? (request with { DueAt = DueAtOf(options, now) }, null) : (request, refusal);
    }

    /// <summary>Returns the key, the id, or a new id.</summary>
    internal static string IdOf(JobOptions? options) => options?.Key ?? options?.Id ?? Guid.CreateVersion7().ToString("N");

    /// <summary>Names a type so that another process can find it.</summary>
    internal static string NameOfType(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";

    /// <summary>Refuses a type that cannot be the input of a job, such as the job's own class.</summary>
    internal static Refusal? ValidateInputType(Type type)
    {
        var job = Array.Find(type.GetInterfaces(), face => face.IsGenericType && face.GetGenericTypeDefinition() == typeof(IJob<>));
        if (job is not null && job.GenericTypeArguments[0] != type)
        {
            return Invalid($"{type.Name} is the class of a job. Use its input, {job.GenericTypeArguments[0].Name}.");
        }

        if (type.IsDefined(typeof(JobAttribute), inherit: false) || Names.ValidateType("job name", WireNames.Of(type)) is null) return null;
        return Invalid($"The type {type.Name} cannot name a job. Pass a record that a job takes as its input.");
    }

    /// <param name="nonce">Random bits that are the same in all attempts of one call.</param>
    internal EnqueueJob ToCommand(long nonce) => new()
    {
        Name = Name,
        Id = Id,
        Input = Input,
        Tags = Tags,
        DueAt = DueAt,
        IsTyped = IsTyped,
        InputType = InputType,
        Nonce = nonce,
    };

    /// <param name="nonce">Random bits that are the same in all attempts of one call.</param>
    /// <param name="requestId">The same in all attempts of one call.</param>
    /// <param name="retention">For how long the caller can repeat the call.</param>
    internal EnqueueJob ToKeyed(long nonce, string requestId, TimeSpan retention)
        => ToCommand(nonce) with { Key = new KeyRequest(KeyRule is Jobs.KeyRule.Replace, requestId, retention) };

    private static KeyRule? RuleOf(JobOptions options) => options switch
    {
        { Key: null } => null,
        { Replace: true } => Jobs.KeyRule.Replace,
        _ => Jobs.KeyRule.Keep,
    };

    /// <summary>A time that is long past would put the job before all others in the queue.</summary>
    private static DateTimeOffset? DueAtOf(JobOptions options, DateTimeOffset now)
        => now - options.At > PastMax ? null : options.At ?? now + options.Delay;

    private static Refusal? ValidateKey(JobOptions options) => options switch
    {
        { Key: not null, Id: not null } => Invalid("The job has both a key and an id. Set only one of them: the key is the job's id."),
        { Key: null, Replace: true } => Invalid("Only a job with a key can replace another. Set Key instead of Id."),
        _ => null,
    };

    private static Refusal? ValidateSize(string input)
    {
        if (!RequestJson.Exceeds(input, SagaRules.InputLengthMax)) return null;
        return new Refusal(
            ActorsErrorCode.TooLarge,
            $"The job's input has {input.Length} characters of JSON. Use at most {SagaRules.InputLengthMax}: "
            + "store large data elsewhere, and pass its id.");
    }

    private static Refusal? ValidateTime(JobOptions options, DateTimeOffset now)
    {
        if (options is { Delay: not null, At: not null }) return Invalid("The job has both a delay and a time. Set only one of them.");
        if (options.Delay < TimeSpan.Zero || options.Delay > SagaRules.WaitMax)
        {
            return Invalid($"The job's delay is {options.Delay}. Use 0 s to 365 days, or a time At, which may have passed.");
        }

        if (options.At is not { } at || at - now <= Year) return null;
        return Invalid($"The job's time is {SagaTime.Format(at)}. Use a time at most a year ahead.");
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
