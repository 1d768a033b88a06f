using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Registers options that are bound to a section and validated when the host starts.</summary>
internal static class ActorsOptionsExtensions
{
    /// <summary>Binds options to a section and validates them when the host starts.</summary>
    /// <example>
    /// <code>
    /// services.AddActorsOptions&lt;LockOptions, LockOptionsValidator&gt;("Actors:Locks");
    /// </code>
    /// </example>
    /// <typeparam name="TOptions">The options.</typeparam>
    /// <typeparam name="TValidator">The validator. Use <see cref="SettingsCheck"/> to report all invalid values at once.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="section">The section, such as <c>Actors:Locks</c>.</param>
    /// <exception cref="ActorsSetupException">The options belong to a package of Actors in another version.</exception>
    public static IServiceCollection AddActorsOptions<TOptions, TValidator>(this IServiceCollection services, string section)
        where TOptions : class
        where TValidator : class, IValidateOptions<TOptions>
    {
        // Each package adds options, so this is the first common code that runs.
        PackageVersions.Check(typeof(TOptions).Assembly);
        services.TryAddSingleton<SettingsWarnings>();
        StartGate.AddTo(services);
        services.AddOptions<TOptions>().ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IConfigureOptions<TOptions>, SettingsReader<TOptions>>(Read));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<TOptions>, SettingsReader<TOptions>>(Read));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<TOptions>, TValidator>());
        return services;

        SettingsReader<TOptions> Read(IServiceProvider provider) => new(section, provider.GetRequiredService<IConfiguration>());
    }

    /// <summary>Reports the faults of settings that <see cref="AddActorsOptions"/> does not read, when the host starts.</summary>
    /// <example>
    /// <code>
    /// services.AddSettingsCheck&lt;StorageOptions&gt;(_ => addresses);
    /// </code>
    /// </example>
    /// <param name="services">The host's services.</param>
    /// <param name="read">Reads the settings, given the options as they are in the end.</param>
    internal static void AddSettingsCheck<TOptions>(this IServiceCollection services, Func<TOptions, SettingsSection> read)
        where TOptions : class
    {
        services.AddOptions<TOptions>().ValidateOnStart();
        services.AddSingleton<IValidateOptions<TOptions>>(new Validator<TOptions>(read));
    }

    /// <summary>Returns options even if they are invalid. The start reports that itself.</summary>
    internal static TOptions ReadUnvalidated<TOptions>(this IServiceProvider services)
        where TOptions : class
    {
        var factory = new OptionsFactory<TOptions>(
            services.GetServices<IConfigureOptions<TOptions>>(), services.GetServices<IPostConfigureOptions<TOptions>>());
        return factory.Create(Options.DefaultName);
    }

    private sealed class Validator<TOptions>(Func<TOptions, SettingsSection> read) : IValidateOptions<TOptions>
        where TOptions : class
    {
        public ValidateOptionsResult Validate(string? name, TOptions options) => read(options).Check.Result();
    }
}
