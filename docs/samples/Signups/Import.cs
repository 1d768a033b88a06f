using Actors.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Signups;

public sealed record ContactCard(string Name);

public sealed class Import(AppDb db) : IJob<ContactCard>
{
    public Task RunAsync(ContactCard input, JobContext job, CancellationToken cancellationToken)
        => db.ExecuteOnceAsync(job, () => db.AddContactAsync(input.Name), cancellationToken);
}
