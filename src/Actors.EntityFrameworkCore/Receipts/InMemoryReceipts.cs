using System.Collections.Concurrent;
using System.Text;
using Actors.Hosting;
using Actors.Participant;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Receipts on EF Core's in-memory provider, for the tests of an application. That provider has no transactions, so the locks are in this
/// process, and what the work has saved by itself is not rolled back.
/// </summary>
internal sealed class InMemoryReceipts(DbContext context, string id, CancellationToken cancellationToken) : ILockedReceipts
{
    private static readonly ConcurrentDictionary<string, Task> Locks = new(StringComparer.Ordinal);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<string> _locked = [];
    private readonly Dictionary<string, RecordedResponse> _changes = new(StringComparer.Ordinal);
    private RecordedResponse? _first;

    public bool IsNew => _first is null;

    private IQueryable<ActorsReceipt> Rows => context.Set<ActorsReceipt>().IgnoreQueryFilters();

    public async Task<StepOutcome> LockStepAsync(string stepId)
    {
        if (await LockAsync(stepId).ConfigureAwait(false) is { } step) return ReceiptTable.OutcomeOf(step.StatusCode, TextOf(step));

        // As in a table, an undo that comes first bars its step.
        await MarkUndoneAsync(stepId).ConfigureAwait(false);
        return StepOutcome.Barred;
    }

    public Task<RecordedResponse> ReadResponseAsync() => Task.FromResult(_first!);

    public Task MarkUndoneAsync(string stepId)
    {
        _changes[stepId] = ReceiptTable.Undone;
        return Task.CompletedTask;
    }

    public Task BeginWorkAsync() => Task.CompletedTask;

    public Task DropWorkAsync()
    {
        context.ChangeTracker.Clear();
        return Task.CompletedTask;
    }

    public async Task CommitAsync(RecordedResponse response)
    {
        _changes[id] = response;
        foreach (var (key, changed) in _changes)
        {
            var row = await FindAsync(Rows.AsTracking(), key).ConfigureAwait(false) ?? Add(key);
            context.Entry(row).Property("status").CurrentValue = changed.StatusCode;
            context.Entry(row).Property("response").CurrentValue = TextOf(changed);
        }

        await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
    }

    internal async Task<T> RunAsync<T>(Func<ILockedReceipts, Task<T>> use)
    {
        if (context.Model.FindEntityType(typeof(ActorsReceipt)) is null)
        {
            throw new ActorsSetupException(
                $"The model of {context.GetType().Name} has no receipts. Call modelBuilder.AddActors() in OnModelCreating.");
        }

        try
        {
            _first = await LockAsync(id).ConfigureAwait(false);
            return await use(this).ConfigureAwait(false);
        }
        finally
        {
            foreach (var key in _locked) Locks.TryRemove(key, out _);
            _ended.SetResult();
        }
    }

    private static string TextOf(RecordedResponse response) => Encoding.UTF8.GetString(response.Body);

    private Task<ActorsReceipt?> FindAsync(IQueryable<ActorsReceipt> rows, string key)
        => rows.SingleOrDefaultAsync(row => EF.Property<string>(row, "id") == key, cancellationToken);

    private ActorsReceipt Add(string key)
    {
        var entry = context.Add(new ActorsReceipt { ["id"] = key, ["created_at"] = DateTimeOffset.UtcNow.ToUnixTimeSeconds() });
        foreach (var added in ReceiptModel.AddedProperties(context)) entry.Property(added).CurrentValue = ReceiptModel.EmptyValueOf(added);
        return entry.Entity;
    }

    /// <summary>Returns the receipt's response, or null if there is no receipt.</summary>
    private async Task<RecordedResponse?> LockAsync(string key)
    {
        while (!Locks.TryAdd(key, _ended.Task))
        {
            if (Locks.TryGetValue(key, out var holder)) await holder.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        _locked.Add(key);
        var row = await FindAsync(Rows.AsNoTracking(), key).ConfigureAwait(false);
        return row is null ? null : RecordedResponse.OfJson((int)row["status"], (string)row["response"]);
    }
}
