using System.Collections.Concurrent;
using System.Text.Json;
using Actors.Storage;
using Actors.Upgrades;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Actors.GrainStorage;

/// <summary>
/// Stores the state of users' own grains in the record store: one row per grain and state name. Writes are compare-and-set on the
/// version, which is the ETag, and share commits with all grains of the silo. A state that does not exist has no ETag, as with Orleans'
/// own providers.
/// </summary>
/// <param name="records">The records.</param>
/// <param name="serializer">The format of the states.</param>
/// <param name="activators">Creates the states of new grains.</param>
/// <param name="previous">
/// The provider that was used before, or null. It is only read, and only while a grain has no record. So a cleared state keeps its record.
/// </param>
internal sealed class ActorsGrainStorage(
    GrainRecords records, IGrainStorageSerializer serializer, IActivatorProvider activators, IGrainStorage? previous) : IGrainStorage
{
    // The state types that were read back successfully.
    private readonly ConcurrentDictionary<Type, bool> _readable = new();

    /// <summary>The options, if the provider writes with System.Text.Json and not with its serializer.</summary>
    internal JsonSerializerOptions? Json { get; init; }

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        if (await records.ReadAsync(GrainRecordKeys.Of(grainId, stateName)).ConfigureAwait(false) is { } record)
        {
            var (state, suffix) = Deserialize<T>(SecretStates.Unmark(record.State));
            grainState.State = state ?? New<T>();
            grainState.ETag = $"{record.Version}{suffix}";
            grainState.RecordExists = record.State != GrainStateText.Cleared;
        }
        else if (previous is not null)
        {
            await previous.ReadStateAsync(stateName, grainId, grainState).ConfigureAwait(false);

            // The first write then requires that there is still no record here.
            grainState.ETag = null;
        }
        else
        {
            Clear(grainState, null);
        }
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = GrainRecordKeys.Of(grainId, stateName);
        var isJson = Json is not null || LegacyGrainStates.IsInFormat(grainState.ETag);
        var text = isJson ? LegacyGrainStates.Write(grainState.State, Json) : Serialize(key, grainState.State);
        var marked = SecretStates.Mark(grainState.State?.GetType() ?? typeof(T), text);
        var etag = await PutAsync(key, grainState.ETag, marked).ConfigureAwait(false);
        grainState.ETag = isJson ? etag + LegacyGrainStates.ETagSuffix : etag;
        grainState.RecordExists = true;
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var key = GrainRecordKeys.Of(grainId, stateName);
        if (previous is not null)
        {
            Clear(grainState, await PutAsync(key, grainState.ETag, GrainStateText.Cleared).ConfigureAwait(false));
            return;
        }

        var done = grainState.ETag is { } etag
            ? await records.DeleteAsync(key, VersionOf(etag)).ConfigureAwait(false)
            : await records.ReadAsync(key).ConfigureAwait(false) is null;
        if (!done) throw Inconsistent(key, grainState.ETag);
        Clear(grainState, null);
    }

    private static long VersionOf(string etag)
        => GrainRecords.VersionOf(etag.Replace(LegacyGrainStates.ETagSuffix, "", StringComparison.Ordinal));

    private static InconsistentStateException Inconsistent(RecordKey key, string? etag)
        => new($"'{key}' was changed by another activation. Nothing was written.", "unknown", etag ?? "none");

    /// <summary>Writes the record, and returns its ETag.</summary>
    private async Task<string> PutAsync(RecordKey key, string? etag, string state)
    {
        var version = etag is null
            ? await records.InsertAsync(key, state).ConfigureAwait(false)
            : await records.UpdateAsync(key, VersionOf(etag), state).ConfigureAwait(false);
        return version is null ? throw Inconsistent(key, etag) : $"{version}";
    }

    /// <summary>
    /// Serializes a state. The first one of each type is read back, so that a type that can be written but not read, such as one that
    /// Orleans is not allowed to create, fails before anything depends on it.
    /// </summary>
    private string Serialize<T>(RecordKey key, T state)
    {
        var data = serializer.Serialize(state);
        if (_readable.ContainsKey(typeof(T))) return GrainStateText.Write(data);
        try
        {
            serializer.Deserialize<T>(data);
        }
        catch (Exception exception)
        {
            throw new InvalidOperationException(
                $"The state of '{key}' was not written because {typeof(T)} cannot be deserialized. {exception.GetBaseException().Message}", exception);
        }

        _readable.TryAdd(typeof(T), true);
        return GrainStateText.Write(data);
    }

    private (T? State, string ETagSuffix) Deserialize<T>(string text)
    {
        if (text == GrainStateText.Cleared) return (New<T>(), "");
        if (LegacyGrainStates.IsMarked(text)) return LegacyGrainStates.Read<T>(text, Json, serializer);
        return (serializer.Deserialize<T>(GrainStateText.Read(text)), "");
    }

    private void Clear<T>(IGrainState<T> grainState, string? etag)
    {
        grainState.State = New<T>();
        grainState.ETag = etag;
        grainState.RecordExists = false;
    }

    private T New<T>() => activators.GetActivator<T>().Create();
}
