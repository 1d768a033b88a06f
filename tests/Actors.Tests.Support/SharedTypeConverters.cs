using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.TypeSystem;

namespace Actors.Tests.Support;

/// <summary>Orleans' table of type names is a third of the work of building a host. Hosts with the same types share one.</summary>
public static class SharedTypeConverters
{
    private static readonly ConcurrentDictionary<string, TypeConverter> Converters = [];

    // A new one would search all loaded assemblies for each of thousands of names.
    private static readonly TypeResolver Resolver = new CachedTypeResolver();

    public static void AddTo(IServiceCollection services) => services.AddSingleton(Resolver).AddSingleton(Get);

    private static TypeConverter Get(IServiceProvider host)
    {
        IEnumerable<object> sources =
        [
            .. host.GetServices<IConfigureOptions<TypeManifestOptions>>(),
            .. host.GetServices<ITypeConverter>(),
            .. host.GetServices<ITypeNameFilter>(),
            .. host.GetServices<ITypeFilter>(),
        ];
        var key = string.Join(' ', sources.Select(NameOf));
        return Converters.GetOrAdd(key, _ => ActivatorUtilities.CreateInstance<TypeConverter>(host));
    }

    private static string NameOf(object source) => source is ConfigureNamedOptions<TypeManifestOptions> { Action.Method: { } method }
        ? $"{method.DeclaringType}.{method.Name}"
        : $"{source.GetType()}";
}
