using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Entities;

/// <summary>Options of entities. Section <c>Actors:Entities</c>.</summary>
internal sealed class EntityOptions
{
    /// <summary>
    /// How long the receipt of a request is kept, unless the request or its entity type has its own retention. A repeat within that time
    /// gets the stored reply; a later one is executed again. A longer retention takes more space. 1 min to 365 days. Default: 24 h.
    /// </summary>
    public TimeSpan RequestRetention { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// Options of single entity types, by name, in which '_' stands for '-'. They replace those of the <see cref="EntityAttribute"/>.
    /// Default: none.
    /// </summary>
    public Dictionary<string, EntityTypeOptions> Types { get; } = [];

    /// <summary>Returns the type that a key of <see cref="Types"/> means. A variable has no hyphens, and settings ignore case.</summary>
    internal static string TypeOf(string key) => string.Concat(key.Select(letter => letter == '_' ? '-' : char.ToLowerInvariant(letter)));
}

/// <summary>Options of one entity type. Section <c>Actors:Entities:Types:{type}</c>.</summary>
internal sealed class EntityTypeOptions
{
    /// <summary>
    /// The time to live. It applies to an existing entity from its next change. 1 s to 3,650 days. Default: none, entities never expire.
    /// </summary>
    public TimeSpan? Ttl { get; set; }

    /// <summary>Whether each change restarts <see cref="Ttl"/>; otherwise it counts from the creation. Default: false.</summary>
    public bool Sliding { get; set; }
}

/// <summary>Validates the options and the registered classes together, so that all errors are reported at once.</summary>
internal sealed class EntityOptionsValidator(
    IEnumerable<EntityRegistration> registrations, IOptions<ActorsClientOptions> client, SettingsWarnings warnings)
    : IValidateOptions<EntityOptions>
{
    public ValidateOptionsResult Validate(string? name, EntityOptions options)
    {
        var check = new SettingsCheck("Actors:Entities")
            .Range(nameof(options.RequestRetention), options.RequestRetention, EntityRules.RetentionMin, EntityRules.RetentionMax);
        if (options.RequestRetention >= EntityRules.RetentionMin && options.RequestRetention < EntityRules.TypeRetentionMin)
        {
            var repeats = client.Value.RepeatTime;
            var allowed = $"A command could take effect twice, because the client repeats it for up to {repeats:c}. "
                + "Use at least that, or lower Actors:Client:CallTimeout.";
            check.Require(nameof(options.RequestRetention), options.RequestRetention, options.RequestRetention >= repeats, allowed);
        }

        foreach (var (type, own) in options.Types)
        {
            if (own.Ttl is { } ttl) check.Range($"{nameof(options.Types)}:{type}:{nameof(own.Ttl)}", ttl, EntityRules.TtlMin, EntityRules.TtlMax);
        }

        // Silos share their settings, so the type can belong to another service or to another build.
        foreach (var unknown in FindUnknownTypes(options)) warnings.Log(unknown);

        List<string> wrong =
        [
            .. check.Result().Failures ?? [],
            .. FindConflicts(options),
            .. EntityRegistry.Check(registrations, options),
        ];
        return wrong.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(wrong);
    }

    private IEnumerable<string> FindUnknownTypes(EntityOptions options)
    {
        var attributes = registrations.Select(registration => Attribute.GetCustomAttribute(registration.Entity, typeof(EntityAttribute)));
        var types = attributes.OfType<EntityAttribute>().Select(attribute => attribute.Type).ToList();
        return from key in options.Types.Keys
               let given = EntityOptions.TypeOf(key)
               where !types.Contains(given)
               let nearest = types.MinBy(type => KnownSettings.Distance(given, type))
               select $"Actors:Entities:Types:{key} has no effect here, because this silo lacks that type. Did you mean '{nearest}'?";
    }

    private static IEnumerable<string> FindConflicts(EntityOptions options)
        => from spellings in options.Types.GroupBy(type => EntityOptions.TypeOf(type.Key))
           where spellings.DistinctBy(type => (type.Value.Ttl, type.Value.Sliding)).Count() > 1
           select string.Join(" and ", spellings.Select(type => $"Actors:Entities:Types:{type.Key}"))
               + $" are one type, but have different values. Write {SettingNames.Underscore(spellings.Key)} in all settings and in code.";
}
