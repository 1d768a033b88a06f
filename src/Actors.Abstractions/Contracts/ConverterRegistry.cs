using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Hosting;
using Actors.Records;

namespace Actors.Contracts;

/// <summary>
/// Finds the converters that assemblies register with a <see cref="JsonConvertersAttribute"/>. The serializer asks once for each type, and
/// keeps the answer. So a registration that would change an answer is a fault, as are two for one type.
/// </summary>
/// <param name="findAttributes">Returns the attributes of the assemblies that were loaded since its last call.</param>
internal sealed class ConverterRegistry(Func<IEnumerable<JsonConvertersAttribute>> findAttributes) : JsonConverterFactory
{
    // A converter for one of these would change the rows of Actors itself. They also expose a factory that accepts too much.
    private static readonly Type[] OwnSamples =
    [
        typeof(string), typeof(long), typeof(Guid), typeof(DateTimeOffset), typeof(TimeSpan), typeof(List<string>), typeof(Refusal),
        typeof(ActorsErrorCode),
    ];

    private static readonly HashSet<string?> OwnAssemblies =
    [
        "System.Private.CoreLib", "System.Private.Uri", "System.Collections", "System.Collections.Immutable", "System.Text.Json",
        "Actors.Abstractions", "Actors.Client", "Actors.EntityFrameworkCore", "Actors.Http", "Actors.Runtime", "Actors.Storage",
        "Actors.Streams", "Actors.Testing",
    ];

    private static readonly HashSet<Assembly> Searched = [];

    private readonly Lock _gate = new();
    private readonly Dictionary<Type, List<JsonConverter>> _byAttribute = [];
    private readonly Dictionary<Type, JsonConverter?> _answers = [];
    private readonly List<string> _faults = [];

    /// <summary>The converters of this process.</summary>
    internal static ConverterRegistry Loaded { get; } = new(FindInNewAssemblies);

    /// <summary>Whether an assembly names a type of Actors, as one does that declares an attribute, a command or an entity.</summary>
    internal static bool UsesActors(Assembly assembly)
    {
        if (assembly.IsDynamic) return false;
        var own = typeof(ConverterRegistry).Assembly.GetName().Name;
        return assembly.GetReferencedAssemblies().Any(reference => reference.Name == own);
    }

    /// <summary>Returns what is wrong with the registrations of the assemblies that are loaded now.</summary>
    internal IReadOnlyList<string> FindFaults()
    {
        lock (_gate)
        {
            Update();
            return [.. _faults];
        }
    }

    /// <exception cref="ActorsSetupException">The type is an application's, and a registration is invalid.</exception>
    public override bool CanConvert(Type typeToConvert) => Find(typeToConvert) is not null;

    public override JsonConverter? CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var converter = Find(typeToConvert);
        return converter is JsonConverterFactory factory ? factory.CreateConverter(typeToConvert, options) : converter;
    }

    private static List<JsonConvertersAttribute> FindInNewAssemblies()
        => [.. AppDomain.CurrentDomain.GetAssemblies().Where(Searched.Add).SelectMany(FindIn)];

    private static IEnumerable<JsonConvertersAttribute> FindIn(Assembly assembly)
    {
        if (assembly.IsDynamic || assembly.FullName!.Split('.')[0] is "System" or "Microsoft") return [];
        try
        {
            return assembly.GetCustomAttributes<JsonConvertersAttribute>();
        }
        catch (Exception exception) when (exception is IOException or TypeLoadException && !UsesActors(assembly))
        {
            // Reading attributes loads their assemblies, which another library may not have deployed.
            return [];
        }
    }

    /// <summary>Whether Actors may store the type in its own rows.</summary>
    private static bool IsOwn(Type type)
    {
        if (type.HasElementType) return IsOwn(type.GetElementType()!);
        return OwnAssemblies.Contains(type.Assembly.GetName().Name) && type.GenericTypeArguments.All(IsOwn);
    }

    private JsonConverter? Find(Type type)
    {
        lock (_gate)
        {
            Update();
            if (!_answers.TryGetValue(type, out var converter)) _answers[type] = converter = Choose(type);
            if (_faults.Count == 0 || IsOwn(type)) return converter;
            throw new ActorsSetupException(string.Join(Environment.NewLine, _faults));
        }
    }

    private void Update()
    {
        foreach (var attribute in findAttributes())
        {
            if (_byAttribute.TryAdd(attribute.GetType(), [])) Register(attribute);
        }
    }

    private void Register(JsonConvertersAttribute attribute)
    {
        var name = attribute.GetType().Name;
        var converters = _byAttribute[attribute.GetType()];
        try
        {
            converters.AddRange(attribute.CreateConverters());
        }
        catch (Exception exception)
        {
            // Each later use must fail too, or it would go on without the converters.
            Report($"{name} cannot create its JSON converters: {exception.Message}");
        }

        var named = converters.Select(converter => converter.Type).OfType<Type>();
        foreach (var type in named.Concat(OwnSamples).Union(_answers.Keys).ToList())
        {
            var chosen = Choose(type);
            if (chosen is null || _answers.GetValueOrDefault(type, chosen) == chosen) continue;
            Report($"{name} registers a JSON converter for {TypeNames.Of(type)}, but its assembly was loaded after that type was first "
                + "used. Put the attribute on the assembly that declares your states, commands and inputs.");
        }
    }

    /// <summary>Returns the converter for a type; null if none is registered, or after a fault.</summary>
    private JsonConverter? Choose(Type type)
    {
        var offers = _byAttribute
            .Select(pair => (Attribute: pair.Key.Name, Converter: pair.Value.Find(converter => converter.CanConvert(type))))
            .Where(offer => offer.Converter is not null)
            .ToList();
        if (offers.Count == 0) return null;

        if (IsOwn(type))
        {
            Report($"{offers[0].Attribute} registers a JSON converter for {TypeNames.Of(type)}, which Actors stores in its own format. "
                + "Remove that converter, and put [JsonConverter] on the members that need it.");
            return null;
        }

        if (offers.Count == 1) return offers[0].Converter;
        Report($"{offers[0].Attribute} and {offers[1].Attribute} both register a JSON converter for {TypeNames.Of(type)}. Remove one.");
        return null;
    }

    private void Report(string fault)
    {
        if (!_faults.Contains(fault)) _faults.Add(fault);
    }
}
