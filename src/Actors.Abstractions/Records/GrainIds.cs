using System.Runtime.CompilerServices;

namespace Actors.Records;

/// <summary>
/// Maps records to grains and back. The record of kind "entity/stock" with the key "sku-1" belongs to the grain of type "entity" with
/// the key "stock/sku-1"; the record of kind "lock" with the key "a" belongs to the grain "lock" with the key "a".
/// </summary>
internal static class GrainIds
{
    /// <summary>Returns the id of the grain that owns a record.</summary>
    public static GrainId Of(string kind, string key)
    {
        ArgumentNullException.ThrowIfNull(kind);
        var slash = kind.IndexOf('/', StringComparison.Ordinal);
        return slash < 0 ? GrainId.Create(kind, key) : GrainId.Create(kind[..slash], $"{kind.AsSpan(slash + 1)}/{key}");
    }

    /// <summary>
    /// Returns the grain that owns a record. Caches the Orleans name of the interface: Orleans reads attributes at every look-up by
    /// .NET type, which took a tenth of a busy silo's time.
    /// </summary>
    public static TGrain GetRecordGrain<TGrain>(this IGrainFactory grains, string kind, string key)
        where TGrain : IAddressable
    {
        ArgumentNullException.ThrowIfNull(grains);
        var id = Of(kind, key);
        if (Known<TGrain>.Interface is { } known) return (TGrain)grains.GetGrain(id, known.Value);
        var grain = grains.GetGrain<TGrain>(id);
        if (grain is GrainReference reference) Known<TGrain>.Interface = new StrongBox<GrainInterfaceType>(reference.InterfaceType);
        return grain;
    }

    /// <summary>Returns the kind and key of a grain's record.</summary>
    public static (string Kind, string Key) RecordOf(GrainId grain)
    {
        var type = grain.Type.ToString()!;
        var key = grain.Key.ToString()!;
        var slash = key.LastIndexOf('/');
        return slash < 0 ? (type, key) : ($"{type}/{key[..slash]}", key[(slash + 1)..]);
    }

    private static class Known<TGrain>
    {
        internal static StrongBox<GrainInterfaceType>? Interface { get; set; }
    }
}
