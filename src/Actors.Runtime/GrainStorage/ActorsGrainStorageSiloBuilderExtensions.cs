using System.Runtime.CompilerServices;
using System.Text.Json;
using Actors.GrainStorage;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Orleans.Hosting;

/// <summary>Adds grain storage for users' own grains.</summary>
public static class ActorsGrainStorageSiloBuilderExtensions
{
    /// <summary>
    /// Adds a grain storage provider for <c>[PersistentState("state", "<paramref name="name"/>")]</c>. Requires <c>AddActors</c>, whose
    /// databases it uses, and which adds the provider "actors" itself. Like Orleans' own providers, it uses the
    /// <see cref="IGrainStorageSerializer"/> that is registered under the provider's name, or else that of the silo.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.UseOrleans(silo =>
    /// {
    ///     silo.AddActors(actors => actors.UsePostgres(connectionString));
    ///     silo.AddAdoNetGrainStorage("old-carts", options => { ... });
    ///     silo.AddActorsGrainStorage("carts", previous: "old-carts");
    /// });
    /// </code>
    /// </example>
    /// <param name="silo">The silo builder.</param>
    /// <param name="name">The provider's name; "Default" makes it the default.</param>
    /// <param name="previous">
    /// The name of the provider that kept these grains before. The state of a grain is read from there until the grain writes or clears it.
    /// Nothing is written there. No silo may still write there. Default: none.
    /// </param>
    public static ISiloBuilder AddActorsGrainStorage(this ISiloBuilder silo, string name, string? previous = null)
        => AddProvider(silo, name, previous, json: null);

    /// <summary>
    /// Adds a grain storage provider that writes states with System.Text.Json. Use it to keep the format, or the options, that the provider
    /// had in 0.1.0.
    /// </summary>
    /// <example>
    /// <code>
    /// silo.AddActorsGrainStorage("carts", new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower });
    /// </code>
    /// </example>
    /// <param name="silo">The silo builder.</param>
    /// <param name="name">The provider's name; "Default" makes it the default.</param>
    /// <param name="json">The options; null for <see cref="JsonSerializerOptions.Web"/>.</param>
    [OverloadResolutionPriority(-1)]
    public static ISiloBuilder AddActorsGrainStorage(this ISiloBuilder silo, string name, JsonSerializerOptions? json)
        => AddProvider(silo, name, previous: null, json ?? JsonSerializerOptions.Web);

    private static ISiloBuilder AddProvider(ISiloBuilder silo, string name, string? previous, JsonSerializerOptions? json)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (previous is not null) silo.Services.AddSingleton<IConfigurationValidator>(services => new PreviousStorageValidator(services, name, previous));
        silo.Services.TryAddSingleton<GrainRecords>();
        silo.Services.AddGrainStorage(name, (services, name) => new ActorsGrainStorage(
            services.GetRequiredService<GrainRecords>(),
            services.GetKeyedService<IGrainStorageSerializer>(name) ?? services.GetRequiredService<IGrainStorageSerializer>(),
            services.GetRequiredService<IActivatorProvider>(),
            previous is null ? null : services.GetRequiredKeyedService<IGrainStorage>(previous))
        {
            Json = json,
        });
        return silo;
    }

    /// <summary>
    /// Lets users' own grains keep their state and their reminders in the record store, unless the silo has other providers for them. A
    /// provider that is added later replaces these.
    /// </summary>
    internal static void AddStorageForGrains(this ISiloBuilder silo)
    {
        foreach (var name in (string[])["actors", ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME])
        {
            if (!silo.Services.Any(service => service.ServiceType == typeof(IGrainStorage) && name.Equals(service.ServiceKey))) silo.AddActorsGrainStorage(name);
        }

        silo.AddReminders();
        silo.Services.TryAddSingleton<IReminderTable, ActorsReminderTable>();
    }

    /// <summary>Finds a missing provider when the silo starts, and not when the first grain needs it.</summary>
    private sealed class PreviousStorageValidator(IServiceProvider services, string name, string previous) : IConfigurationValidator
    {
        public void ValidateConfiguration()
        {
            if (previous != name && services.GetKeyedService<IGrainStorage>(previous) is not null) return;
            throw new ActorsSetupException(
                $"The grain storage '{name}' has the previous provider '{previous}', but there is no other provider with this name. "
                + $"Add it to the silo, for example with AddAdoNetGrainStorage(\"{previous}\", ...).");
        }
    }
}
