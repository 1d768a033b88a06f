using System.Text.Json;
using Actors.Attempts;
using Actors.Contracts;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>A job class of this build, for one input. It is the only place that runs code of the application.</summary>
internal abstract class JobClass(Type type, Type input, JobSettings settings)
{
    internal Type Class => type;

    internal Type Input => input;

    internal JobSettings Settings => settings;

    internal string Name { get; } = JobAttribute.NameOf(input);

    internal string Kind => field ??= JobRules.KindOf(Name);

    internal MethodTarget Callee { get; } = MethodTarget.OfService(type);

    /// <summary>Returns an input that a caller has sent in the form in which it is stored, or why it does not fit.</summary>
    internal (string Input, Refusal? Refusal) ReadInput(string json)
    {
        if (RequestJson.Exceeds(json, SagaRules.InputLengthMax))
        {
            var detail = $"The input has {json.Length} characters. Use at most {SagaRules.InputLengthMax}.";
            return ("", new Refusal(ActorsErrorCode.TooLarge, detail));
        }

        try
        {
            return (Normalize(json), null);
        }
        catch (JsonException exception)
        {
            var detail = JsonErrors.ExplainSent(input, $"input of the job '{Name}'", json, exception);
            return ("", new Refusal(ActorsErrorCode.InvalidRequest, detail));
        }
    }

    /// <summary>Whether another build would have sent an input in the form that has a hash.</summary>
    internal bool IsFormOf(string json, string hash) => OtherForms.Of(json, input).Any(form => WorkInputs.HashOf(form) == hash);

    /// <summary>Returns the lock that a job needs, or why it cannot run. Both are null if the class has no Hold.</summary>
    internal (string? Lock, AttemptOutcome? Obstacle) FindLock(string id, string stored, ActorsContext context, DateTimeOffset dueAt)
    {
        if (settings.HoldPermits is null) return (null, null);

        // This also runs during the calls of operators, and must not depend on their context.
        using var ambient = context.EnterScope();
        try
        {
            var name = MakeLockName(new SagaContext(id, stored, Results: [], Error: null) { Context = context, DueAt = dueAt });
            return Names.Validate("key in the job's Hold", name) is { } wrong ? (null, Fail(wrong.Detail, exception: null)) : (name, null);
        }
        catch (SagaDataException unreadable)
        {
            return (null, new AttemptOutcome.NeedsBuild(JobErrors.NeedsBuild(SagaErrorCodes.Unreadable, unreadable.Message)));
        }
        catch (Exception exception)
        {
            return (null, Fail(MethodErrors.DetailOf(exception), exception));
        }

        static AttemptOutcome Fail(string detail, Exception? exception)
            => new AttemptOutcome.Failed(new JobError(SagaErrorCodes.DefinitionFailed, MethodErrors.Cut(detail)), exception, IsFinal: true);
    }

    /// <exception cref="SagaDataException">This build cannot read the input.</exception>
    internal abstract object ReadStored(string stored);

    /// <summary>Creates the class from the services of an attempt, and calls its method.</summary>
    internal async Task RunAsync(IServiceProvider scope, object value, JobContext context, CancellationToken cancellationToken)
    {
        try
        {
            await CallAsync(Callee.Resolve(scope, key: ""), value, context, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not JobPostponedException)
        {
            context.ThrowIfPostponed();
            throw;
        }

        // A catch-all of the job must not turn its request into a success.
        context.ThrowIfPostponed();
    }

    /// <exception cref="JsonException">The text does not fit the input.</exception>
    private protected abstract string Normalize(string json);

    private protected abstract string MakeLockName(SagaContext job);

    private protected abstract Task CallAsync(object job, object value, JobContext context, CancellationToken cancellationToken);
}

/// <inheritdoc cref="JobClass"/>
internal sealed class JobClass<TInput>(Type type, JobBuilder<TInput> builder) : JobClass(type, typeof(TInput), builder.Settings)
    where TInput : class
{
    private readonly ResultTypes _noResults = new();

    internal override object ReadStored(string stored) => SagaDataException.ReadInput<TInput>(stored);

    private protected override string Normalize(string json) => RequestJson.Normalize(json, (TInput)ActorsJson.ReadSent(json, Input));

    private protected override string MakeLockName(SagaContext job)
        => builder.HoldKey!(new SagaContext<TInput>(job, _noResults, undone: null));

    private protected override Task CallAsync(object job, object value, JobContext context, CancellationToken cancellationToken)
        => ((IJob<TInput>)job).RunAsync((TInput)value, context, cancellationToken);
}
