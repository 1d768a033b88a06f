using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Actors.Records;

namespace Actors.Contracts;

/// <summary>A member of an object in JSON.</summary>
internal sealed record MemberShape
{
    /// <summary>The name in JSON.</summary>
    internal required string Name { get; init; }

    /// <summary>The name in C#.</summary>
    internal required string CodeName { get; init; }

    internal required Type Type { get; init; }

    internal required ImmutableArray<string> FormerNames { get; init; }

    /// <summary>Whether its value is restored. Computed and ignored members are not.</summary>
    internal required bool IsRead { get; init; }

    internal required bool IsWritten { get; init; }

    /// <summary>Gets its value from an object; null if it has no getter.</summary>
    internal required Func<object, object?>? Get { get; init; }

    /// <summary>Whether it is left out of every text, whatever its value.</summary>
    internal required bool IsNeverWritten { get; init; }

    /// <summary>Whether this build writes it with every value, so that a text without it comes from another build.</summary>
    internal required bool IsAlwaysWritten { get; init; }

    /// <summary>Whether a text without it must be refused. Members that may be null never are: 0.1.0 left out all nulls.</summary>
    internal required bool IsRequired { get; init; }

    internal required bool IsSecret { get; init; }

    internal required bool HasConverter { get; init; }

    /// <inheritdoc cref="DataFields.IsOnlyForSagas"/>
    internal required bool IsOnlyForSagas { get; init; }

    /// <summary>Whether it is a property that has a value of its own, but neither a setter nor a constructor parameter.</summary>
    internal required bool IsSetOnlyByConstructor { get; init; }

    /// <inheritdoc cref="DataFields.IsPopulated"/>
    internal required bool IsPopulated { get; init; }

    /// <summary>Whether the form of its value has public fields.</summary>
    internal required bool WithFields { get; init; }

    /// <summary>Whether it is neither read nor written, as with [JsonIgnore].</summary>
    internal bool IsIgnored => !IsRead && IsNeverWritten;

    /// <summary>Whether it is written, but not read.</summary>
    internal bool IsComputed => !IsRead && !IsNeverWritten;

    /// <summary>The form of its value; null if that is not read, or only its converter knows it.</summary>
    internal JsonShape? Shape => IsRestored && !HasConverter ? JsonShape.Of(Type, WithFields) : null;

    /// <summary>Whether reading sets or fills its value. Only the results and signals of sagas can have a filled member.</summary>
    private bool IsRestored => IsRead || IsFilled;

    private bool IsFilled => WithFields && IsPopulated && IsWritten;

    internal static MemberShape Of(JsonPropertyInfo member)
    {
        var declared = (MemberInfo)member.AttributeProvider!;
        var condition = declared.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition ?? JsonIgnoreCondition.Never;
        var isAlwaysWritten = member.Get is not null && condition is JsonIgnoreCondition.Never or JsonIgnoreCondition.WhenReading;
        var mayBeNull = member.AssociatedParameter?.IsNullable ?? member.IsSetNullable;
        return new MemberShape
        {
            Name = member.Name,
            CodeName = declared.Name,
            Type = member.PropertyType,
            FormerNames = [.. FormerNamesOf(member, declared)],
            IsRead = member.Set is not null || (member.AssociatedParameter is not null && condition != JsonIgnoreCondition.Always),
            IsWritten = member.Get is not null,
            Get = member.Get,
            IsNeverWritten = member.Get is null || condition == JsonIgnoreCondition.WhenWriting,
            IsAlwaysWritten = isAlwaysWritten,
            IsRequired = member.IsRequired && isAlwaysWritten && !mayBeNull,
            IsSecret = SecretJson.IsSecret(member),
            HasConverter = declared.IsDefined(typeof(JsonConverterAttribute)),
            IsOnlyForSagas = declared is FieldInfo field && DataFields.IsOnlyForSagas(field),
            IsSetOnlyByConstructor = member is { Get: not null, AssociatedParameter: null } && DataFields.IsGetOnly(declared),
            IsPopulated = DataFields.IsPopulated(member),
            WithFields = member.Options.IncludeFields,
        };
    }

    // In a positional record, the parameter has the attribute.
    private static IEnumerable<string> FormerNamesOf(JsonPropertyInfo member, MemberInfo declared)
    {
        var parameters = declared.DeclaringType!.GetConstructors()
            .SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => string.Equals(parameter.Name, declared.Name, StringComparison.OrdinalIgnoreCase))
            .Append(member.AssociatedParameter?.AttributeProvider as ParameterInfo)
            .SelectMany(parameter => parameter?.GetCustomAttributes<WasNamedAttribute>() ?? []);
        return declared.GetCustomAttributes<WasNamedAttribute>()
            .Concat(parameters)
            .SelectMany(former => JsonShape.SpellingsOf(former.Name))
            .Where(name => name != member.Name)
            .Distinct();
    }
}
