using System.Collections.Concurrent;
using System.Collections.Immutable;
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
    /// <summary>A time that was computed just before the call, or by another clock, is still meant as "now".</summary>
    private static readonly TimeSpan PastMax = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Year = TimeSpan.FromDays(366);

    private static readonly ConcurrentDictionary<Type, string> NamesOfInputs = new();

    /// <inheritdoc cref="StartSaga.IsTyped"/>
    internal bool IsTyped { get; init; }

    /// <summary>Returns the request, and why it cannot be enqueued or null. The job has the name of the input's own type.</summary>
    internal static (JobRequest Request, Refusal? Refusal) Read(object input, JobOptions? options, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(input);
        var type = input.GetType();
        if (!NamesOfInputs.TryGetValue(type, out var name))
        {
            if (ValidateInputType(type) is { } wrong) return (new JobRequest("", "", "", DueAt: null, []), wrong);
            name = NamesOfInputs[type] = JobAttribute.NameOf(type);
        }

        var (request, refusal) = Read(name, ActorsJson.WriteRequest(input), options, now);
        return (request with { IsTyped = true }, refusal);
    }

    /// <summary>Returns the request, and why it cannot be enqueued or null.</summary>
    internal static (JobRequest Request, Refusal? Refusal) Read(string name, string input, JobOptions? options, DateTimeOffset now)
    {
        options ??= new JobOptions();
        var request = new JobRequest(name, options.Id ?? NewId(), input, DueAt: null, [.. options.Tags ?? []]);
        var refusal = Names.ValidateType("job name", name)
            ?? Names.Validate("job id", request.Id)
            ?? SagaRules.ValidateTags(request.Tags)
            ?? ValidateSize(input)
            ?? ValidateTime(options, now);
        return refusal is null ? (request with { DueAt = options.At ?? now + options.Delay }, null) : (request, refusal);
    }

    /// <summary>Returns the id of a job whose caller has named none.</summary>
    internal static string NewId() => Guid.CreateVersion7().ToString("N");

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
    internal StartSaga ToStart(long nonce)
        => new() { Input = Input, Tags = Tags, DueAt = DueAt, IsJob = true, IsTyped = IsTyped, Nonce = nonce };

    private static Refusal? ValidateSize(string input)
    {
        if (input.Length <= SagaRules.InputLengthMax) return null;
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
            return Invalid($"The job's delay is {options.Delay}. Use 0 s to 365 days.");
        }

        if (options.At is not { } at) return null;
        if (at - now > Year) return Invalid($"The job's time is {SagaTime.Format(at)}. Use a time at most a year ahead.");
        if (now - at <= PastMax) return null;
        return Invalid($"The job's time, {SagaTime.Format(at)}, has passed. Check its time zone, or leave it out to run the job now.");
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
