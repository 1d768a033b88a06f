using Actors.Jobs;

namespace Actors.Cluster.Tests.Browser;

/// <param name="Path">A file that does not end in '.csv' fails, and 'large.csv' is imported until the job is cancelled.</param>
public sealed record ContactFile(string Path);

public sealed class ImportContacts : IJob<ContactFile>
{
    public Task RunAsync(ContactFile input, JobContext job, CancellationToken cancellationToken)
    {
        if (!input.Path.EndsWith(".csv", StringComparison.Ordinal)) throw new JobFailedException($"{input.Path} is not a CSV file.");

        job.ReportProgress(40, "<i>Row 400 of 1,000");
        return input.Path == "large.csv" ? Task.Delay(Timeout.Infinite, cancellationToken) : Task.CompletedTask;
    }
}
