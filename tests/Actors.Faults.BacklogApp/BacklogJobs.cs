using Actors.Jobs;

namespace Actors.Faults.BacklogApp;

/// <summary>Waits behind <c>ConcurrencyMax</c>.</summary>
[Job("slots")]
internal sealed record Slots;

/// <summary>Waits behind <c>RateLimit</c>.</summary>
[Job("rate")]
internal sealed record Rate;

/// <summary>Waits behind its tenant's <c>Hold</c>.</summary>
[Job("hold")]
internal sealed record Hold;

/// <summary>Only notes when it begins.</summary>
[Job("probe")]
internal sealed record Probe;

/// <summary>Takes two seconds, and ignores its token.</summary>
[Job("mail")]
internal sealed record Mail;

/// <summary>Is enqueued under a key, and notes its number.</summary>
[Job("sync")]
internal sealed record Sync(int Number);

/// <summary>Writes, notes its idempotency key, and stays in the phase that its id names while the file <c>keep-phases</c> exists.</summary>
[Job("phased")]
internal sealed record Phased;

internal sealed class BacklogJobs(Books books, Journal journal, BacklogOptions options)
    : IJob<Slots>, IJob<Rate>, IJob<Hold>, IJob<Probe>, IJob<Mail>, IJob<Sync>, IJob<Phased>
{
    private static readonly TimeSpan Duration = TimeSpan.FromMilliseconds(50);

    /// <summary>Applies while the file <c>brake</c> exists, so that a small backlog lasts.</summary>
    private static readonly TimeSpan BrakedDuration = TimeSpan.FromSeconds(2);

    private bool IsBraked => File.Exists(Path.Combine(options.Folder, "brake"));

    public Task RunAsync(Slots input, JobContext job, CancellationToken cancellationToken) => WorkAsync("slots", job, cancellationToken);

    public Task RunAsync(Rate input, JobContext job, CancellationToken cancellationToken) => WorkAsync("rate", job, cancellationToken);

    public Task RunAsync(Hold input, JobContext job, CancellationToken cancellationToken) => WorkAsync("hold", job, cancellationToken);

    public Task RunAsync(Probe input, JobContext job, CancellationToken cancellationToken)
    {
        journal.End(journal.Begin("probe", job.Id, tenant: "none"));
        return Task.CompletedTask;
    }

    public async Task RunAsync(Mail input, JobContext job, CancellationToken cancellationToken)
    {
        var attempt = journal.Begin("mail", job.Id, job.Context["tenant"]);
        await Task.Delay(BrakedDuration, CancellationToken.None);
        journal.End(attempt);
    }

    public async Task RunAsync(Sync input, JobContext job, CancellationToken cancellationToken)
    {
        var attempt = journal.Begin("sync", job.Id, tenant: $"{input.Number}");
        try
        {
            await Task.Delay(IsBraked ? BrakedDuration : Duration, cancellationToken);
        }
        finally
        {
            journal.End(attempt);
        }
    }

    public async Task RunAsync(Phased input, JobContext job, CancellationToken cancellationToken)
    {
        await books.WriteOnceAsync("phased", job, cancellationToken);
        journal.End(journal.Begin("phased", job.Id, tenant: job.IdempotencyKey));
        if (!File.Exists(Path.Combine(options.Folder, "keep-phases"))) return;

        var phase = job.Id.Split('-')[0];
        if (phase == "retrying") throw new IOException("Not now.");
        if (phase == "failed") throw new JobFailedException("No way.");
        if (phase == "postponed") job.TryAgainIn(TimeSpan.FromDays(1));
    }

    private async Task WorkAsync(string name, JobContext job, CancellationToken cancellationToken)
    {
        var attempt = journal.Begin(name, job.Id, job.Context["tenant"]);
        try
        {
            // The write comes first, so that most attempts that a kill cuts off have written.
            await books.WriteOnceAsync(name, job, cancellationToken);
            await Task.Delay(IsBraked ? BrakedDuration : Duration, cancellationToken);
        }
        finally
        {
            journal.End(attempt);
        }
    }
}
