using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>An index that an entity class declares.</summary>
internal sealed class IndexDefinition
{
    internal const int MembersMax = 4;

    internal IndexDefinition(string kind, ImmutableArray<StateMember> members, int version)
    {
        Members = members;
        Version = version;
        var content = $"{kind}\n{version:D}\n{string.Join('\n', members.Select(member => $"{member.Name}\n{member.Codec.Signature}"))}";
        Id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)), 0, 8);
    }

    /// <summary>A hash of everything that decides its entries. So a changed index is another index.</summary>
    internal string Id { get; }

    internal ImmutableArray<StateMember> Members { get; }

    /// <inheritdoc cref="IndexedAttribute.Version"/>
    internal int Version { get; }

    /// <summary>For people, such as "customer, placedAt".</summary>
    internal string Name => string.Join(", ", Members.Select(member => member.Name));

    internal string EntryOf(object state) => EntryTags.Values(Id) + string.Concat(Members.Select(member => member.Encode(state)));
}
