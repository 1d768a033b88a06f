using System.Diagnostics;
using Actors.Erasure;
using Actors.Records;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>
/// The row of one job. It is the only writer: it applies a decision by compare-and-set, and after a conflict reads the row and decides
/// again. Use it only on the <see cref="JobLoop"/>.
/// </summary>
internal sealed class JobCell(JobCells cells, RecordKey key, string name, JobClass? job) : IDisposable
{
    private const int ConflictsMax = 10;

    private RecordCell<JobState>? _record;
    private Task? _opening;

    internal RecordKey Key => key;

    internal string Name => name;

    internal string Id => key.Key;

    /// <summary>The job's class; null if this build lacks it.</summary>
    internal JobClass? Class => job;

    /// <summary>How many callers have opened the cell.</summary>
    internal int Users { get; set; }

    internal JobPolicy Policy => cells.Policy;

    /// <summary>The version of the row as this silo has last seen it; 0 if it is absent or unknown.</summary>
    internal long RowVersion => _record?.Committed is { Exists: true } or { IsTaken: true } ? _record.Committed.Version : 0;

    /// <summary>Returns the row with all decisions of this silo so far; null if it must be read.</summary>
    internal JobImage? Peek() => _record is { } record ? ImageOf(record.Image, record.Now) : null;

    /// <summary>Returns the row as this silo has last read or committed it; null if it must be read.</summary>
    internal JobImage? Committed() => _record is { } record ? ImageOf(record.Committed, record.Now) : null;

    /// <summary>Returns the row with all decisions of this silo so far, and reads it if necessary. Another silo may have written.</summary>
    /// <exception cref="RecordFaultException">The row could not be read.</exception>
    internal async ValueTask<JobImage> PeekAsync()
    {
        var record = await OpenAsync();
        return ImageOf(record.Image, record.Now);
    }

    /// <summary>Applies a decision, and returns when it is durable.</summary>
    /// <param name="decide">A pure function. It runs again after a conflict.</param>
    /// <exception cref="RecordFaultException">The decision was not stored, or that is unknown.</exception>
    internal Task<JobResult> WriteAsync(Func<JobImage, JobDecision> decide) => ExecuteAsync(decide, request: null, confirms: false);

    /// <summary>Applies a decision for a caller. If it writes nothing, the store confirms the state that it rests on.</summary>
    /// <param name="decide">A pure function. It runs again after a conflict.</param>
    /// <param name="request">Gives the decision a receipt, so that a repeat is not applied again. Can be null.</param>
    /// <exception cref="RecordFaultException">The decision was not stored, or that is unknown.</exception>
    /// <exception cref="OtherTenantException">The job belongs to another tenant than the caller's.</exception>
    internal Task<JobResult> AnswerAsync(Func<JobImage, JobDecision> decide, RequestIdentity<JobResult>? request = null)
        => ExecuteAsync(decide, request, confirms: request is null);

    /// <summary>As <see cref="AnswerAsync"/>, for a decision that creates the row if it is absent. That spares the first read.</summary>
    internal async Task<JobResult> CreateAsync(Func<JobImage, JobDecision> decide)
    {
        if (_record is null && _opening is not { IsCompleted: false } && cells.AssumeAbsent(key, OnEnded) is { } assumed)
        {
            // No other caller may see the assumption, so they wait for the insert as for a read.
            var inserting = InsertAsync(assumed, decide);
            _opening = inserting;
            if (await inserting is { } created) return created;
        }

        return await AnswerAsync(decide);
    }

    /// <summary>Returns whether the store has the receipt of a request.</summary>
    /// <exception cref="RequestIdReusedException">The receipt is that of another request.</exception>
    internal Task<bool> HasReceiptAsync(RequestIdentity<JobResult> request) => RepeatAsync(async (record, _) =>
    {
        if (await record.FindReceiptAsync(request.Id) is not { } receipt) return false;
        return request.Fits(receipt) ? true : throw new RequestIdReusedException(request.Id, receipt);
    });

    /// <summary>Empties a job that has ended, for a purge.</summary>
    internal Task<Clearing> ClearAsync(ClearRecord request) => RepeatAsync(async (record, _) =>
    {
        var clearing = await request.CommitAsync(record, (image, _) => JobMachine.Clear(image, request.SkipsPurged));
        cells.OnWritten(this, new JobResult(record.Committed.State) { Before = record.Committed.State });
        return clearing;
    });

    public void Dispose() => cells.Close(this);

    private Task<JobResult> ExecuteAsync(Func<JobImage, JobDecision> decide, RequestIdentity<JobResult>? request, bool confirms)
        => RepeatAsync(async (record, isJustRead) =>
        {
            JobResult result;
            try
            {
                result = await record.ExecuteAsync((image, now) => decide(ImageOf(image, now)), request);
            }
            catch (OtherTenantException) when (!isJustRead)
            {
                using var none = ActorsContext.Empty.EnterScope();
                await record.ConfirmAsync();
                throw;
            }

            if (result.HasWritten) cells.OnWritten(this, result);
            else if (confirms && !isJustRead) await record.ConfirmAsync();
            return result;
        });

    /// <param name="use">Gets the record, and whether its read has begun after this call.</param>
    private async Task<T> RepeatAsync<T>(Func<RecordCell<JobState>, bool, Task<T>> use)
    {
        for (var conflicts = 0; ; conflicts++)
        {
            var isJustRead = _record is null && _opening is not { IsCompleted: false };
            var record = await OpenAsync();
            try
            {
                return await use(record, isJustRead);
            }
            catch (RecordFaultException fault) when (IsConflict(record, fault) && conflicts < ConflictsMax)
            {
                // Nothing was written, so the next round decides on the row as it is now.
            }
        }
    }

    private async ValueTask<RecordCell<JobState>> OpenAsync()
    {
        while (_record is null)
        {
            if (_opening is not { IsCompleted: false }) _opening = LoadAsync();
            await _opening;
        }

        return _record;
    }

    private async Task LoadAsync() => _record = await cells.LoadAsync(key, OnEnded);

    /// <summary>Returns null after a conflict.</summary>
    private async Task<JobResult?> InsertAsync(RecordCell<JobState> assumed, Func<JobImage, JobDecision> decide)
    {
        try
        {
            var result = await assumed.ExecuteAsync((image, now) => decide(ImageOf(image, now)));
            if (!result.HasWritten) return null;

            _record = assumed;
            cells.OnWritten(this, result);
            return result;
        }
        catch (RecordFaultException fault) when (IsConflict(assumed, fault))
        {
            return null;
        }
    }

    private static bool IsConflict(RecordCell<JobState> record, RecordFaultException fault)
        => record.HasEnded && fault is { Code: ActorsErrorCode.Fenced, Cause: not UnreachableException };

    private void OnEnded(Exception? cause)
    {
        if (cause is UnreachableException) cells.Journal.Breach(this, cause);
        if (_record is { HasEnded: true }) _record = null;
    }

    private JobImage ImageOf(RecordImage<JobState> image, Moment now) => new(image, now, cells.Policy, job?.Settings);
}
