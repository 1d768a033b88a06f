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
            var exists = record.State != GrainStateText.Cleared;
            grainState.State = exists ? Deserialize<T>(record.State) ?? New<T>() : New<T>();
            grainState.ETag = $"{record.Version}";
            grainState.RecordExists = exists;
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
        grainState.ETag = await PutAsync(key, grainState.ETag, Serialize(key, grainState.State)).ConfigureAwait(false);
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
            ? await records.DeleteAsync(key, GrainRecords.VersionOf(etag)).ConfigureAwait(false)
            : await records.ReadAsync(key).ConfigureAwait(false) is null;
        if (!done) throw Inconsistent(key, grainState.ETag);
        Clear(grainState, null);
    }

    private static InconsistentStateException Inconsistent(RecordKey key, string? etag)
        => new($"'{key}' was changed by another activation. Nothing was written.", "unknown", etag ?? "none");

    /// <summary>Writes the record, and returns its ETag.</summary>
    private async Task<string> PutAsync(RecordKey key, string? etag, string state)
    {
        var version = etag is null
            ? await records.InsertAsync(key, state).ConfigureAwait(false)
            : await records.UpdateAsync(key, GrainRecords.VersionOf(etag), state).ConfigureAwait(false);
        return version is null ? throw Inconsistent(key, etag) : $"{version}";
    }

    /// <summary>
    /// Serializes a state. The first one of each type is read back, so that a type that can be written but not read, such as one that
    /// Orleans is not allowed to create, fails before anything depends on it.
    /// </summary>
    private string Serialize<T>(RecordKey key, T state)
    {
        if (Json is not null) return LegacyGrainStates.Write(state, Json);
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

    private T? Deserialize<T>(string text) => LegacyGrainStates.IsMarked(text)
        ? LegacyGrainStates.Read<T>(text, Json, serializer)
        : serializer.Deserialize<T>(GrainStateText.Read(text));

    private void Clear<T>(IGrainState<T> grainState, string? etag)
    {
        grainState.State = New<T>();
        grainState.ETag = etag;
        grainState.RecordExists = false;
    }

    private T New<T>() => activators.GetActivator<T>().Create();
}
