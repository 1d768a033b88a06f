namespace Actors.Records;

/// <summary>Deletes a record on a condition.</summary>
internal static class RecordDeletion
{
    /// <summary>Returns whether the record is gone. One that was gone before counts, because the request may be a repeat.</summary>
    internal static async Task<bool> DeleteIfAsync<TState>(
        this RecordCell<TState> cell, Func<TState, bool> holds, Func<RecordImage<TState>, Decision<TState, bool>> delete)
        where TState : class
    {
        var hasDeleted = await cell.ExecuteAsync(
            (image, _) => image.State is { } state && holds(state) ? delete(image) : Decide.Keep<TState, bool>(false));
        return hasDeleted || await cell.ReadAsync(static (image, _) => !image.Exists);
    }
}
