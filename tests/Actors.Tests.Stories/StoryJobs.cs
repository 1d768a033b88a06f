using Actors.Jobs;

namespace Actors.Tests.Stories;

/// <summary>Has no limit of its own.</summary>
/// <param name="Gate">See <see cref="Gates"/>.</param>
/// <param name="IgnoresToken">Whether it keeps running after a cancellation.</param>
[Job("export")]
public sealed record Export(string Gate, bool IgnoresToken = false);

/// <summary>Fails at once while its gate is closed.</summary>
[Job("upload")]
public sealed record Upload(string Gate);

/// <summary>Its first attempt throws. The second follows within 20 seconds.</summary>
[Job("ping")]
public sealed record Ping(string Gate);

/// <summary>Its first attempt throws. The second follows after 30 days.</summary>
[Job("reminder")]
public sealed record Reminder(string Gate);

/// <summary>Has a <c>ConcurrencyMax</c> of 1.</summary>
[Job("render")]
public sealed record Render(string Gate);

/// <summary>Has a <c>RateLimit</c>.</summary>
[Job("newsletter")]
public sealed record Newsletter(string Gate);

/// <summary>Has a <c>Hold</c> for each gate.</summary>
[Job("import")]
public sealed record Import(string Gate);

/// <summary>Has a <c>Hold</c> for each tenant.</summary>
[Job("sync")]
public sealed record Sync(string Gate);

/// <summary>Its class is paused.</summary>
[Job("statement")]
public sealed record Statement(string Gate);

/// <summary>Asks for another attempt in 30 days while its gate is closed.</summary>
[Job("poll")]
public sealed record Poll(string Gate);

/// <summary>Runs the jobs of the stories.</summary>
internal sealed class StoryJobs(Gates gates)
    : IJob<Export>, IJob<Upload>, IJob<Ping>, IJob<Reminder>, IJob<Render>, IJob<Newsletter>, IJob<Import>, IJob<Sync>,
        IJob<Statement>, IJob<Poll>
{
    /// <summary>The setting with which a few newsletters are a backlog. Without it, they are sent in seconds.</summary>
    internal const string SendsSlowly = "Stories:SendsSlowly";

    internal static void AddTo(ActorsBuilder actors, bool sendsSlowly) => actors
        .AddJob<StoryJobs, Export>(_ => { })
        .AddJob<StoryJobs, Upload>(_ => { })
        .AddJob<StoryJobs, Ping>(job => job.Retry(attempts: 2, TimeSpan.FromSeconds(20)))
        .AddJob<StoryJobs, Reminder>(job => job.Retry(attempts: 2, TimeSpan.FromDays(30)))
        .AddJob<StoryJobs, Render>(job => job.ConcurrencyMax(1))
        .AddJob<StoryJobs, Newsletter>(job => LimitNewsletters(job, sendsSlowly))
        .AddJob<StoryJobs, Import>(job => job.Hold(x => $"import-{x.Input.Gate}"))
        .AddJob<StoryJobs, Sync>(job => job.Hold(x => $"sync-{x.Context[TenantHeader.Key]}"))
        .AddJob<StoryJobs, Statement>(_ => { })
        .AddJob<StoryJobs, Poll>(_ => { });

    public async Task RunAsync(Export input, JobContext job, CancellationToken cancellationToken)
    {
        await gates.CountAttemptAsync(input.Gate, job, cancellationToken);
        job.ReportProgress(40, "At the gate");
        await gates.WaitAsync(input.Gate, input.IgnoresToken ? CancellationToken.None : cancellationToken);
        job.ReportProgress(100, "Through the gate");
    }

    public async Task RunAsync(Upload input, JobContext job, CancellationToken cancellationToken)
    {
        await gates.CountAttemptAsync(input.Gate, job, cancellationToken);
        if (!await gates.IsOpenAsync(input.Gate, cancellationToken)) throw new JobFailedException("The gate is closed.");
    }

    public Task RunAsync(Ping input, JobContext job, CancellationToken cancellationToken)
        => FailOnceAsync(input.Gate, job, cancellationToken);

    public Task RunAsync(Reminder input, JobContext job, CancellationToken cancellationToken)
        => FailOnceAsync(input.Gate, job, cancellationToken);

    public Task RunAsync(Render input, JobContext job, CancellationToken cancellationToken)
        => PassAloneAsync(input.Gate, job, cancellationToken);

    public Task RunAsync(Import input, JobContext job, CancellationToken cancellationToken)
        => PassAloneAsync(input.Gate, job, cancellationToken);

    public Task RunAsync(Sync input, JobContext job, CancellationToken cancellationToken)
        => PassAloneAsync(input.Gate, job, cancellationToken);

    public Task RunAsync(Statement input, JobContext job, CancellationToken cancellationToken)
        => gates.CountAttemptAsync(input.Gate, job, cancellationToken);

    public async Task RunAsync(Poll input, JobContext job, CancellationToken cancellationToken)
    {
        await gates.CountAttemptAsync(input.Gate, job, cancellationToken);
        if (!await gates.IsOpenAsync(input.Gate, cancellationToken)) job.TryAgainIn(TimeSpan.FromDays(30));
    }

    public async Task RunAsync(Newsletter input, JobContext job, CancellationToken cancellationToken)
    {
        await gates.CountAttemptAsync(input.Gate, job, cancellationToken);
        await gates.WaitAsync(input.Gate, cancellationToken);
    }

    private static void LimitNewsletters(JobBuilder<Newsletter> job, bool sendsSlowly)
    {
        job.RateLimit("newsletters", perSecond: sendsSlowly ? 1 : 10);

        // The rate alone lets the next one begin after seconds. On a busy machine, the kill would then cut off more than one.
        if (sendsSlowly) job.ConcurrencyMax(1);
    }

    private async Task FailOnceAsync(string gate, JobContext job, CancellationToken cancellationToken)
    {
        var attempts = await gates.CountAttemptAsync(gate, job, cancellationToken);
        if (attempts == 1) throw new InvalidOperationException("The first attempt fails.");
    }

    private async Task PassAloneAsync(string gate, JobContext job, CancellationToken cancellationToken)
    {
        if (!gates.TryOccupy(gate)) throw new JobFailedException("Another job is at this gate, so a limit was exceeded.");
        try
        {
            await gates.CountAttemptAsync(gate, job, cancellationToken);
            await gates.WaitAsync(gate, cancellationToken);
        }
        finally
        {
            gates.Vacate(gate);
        }
    }
}
