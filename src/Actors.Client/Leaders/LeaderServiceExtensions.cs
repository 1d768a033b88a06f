using Actors;
using Actors.Hosting;
using Actors.Leaders;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds services that only the leader of a role runs.</summary>
public static class LeaderServiceExtensions
{
    /// <summary>
    /// Runs <typeparamref name="TService"/> while this process leads <paramref name="role"/>. The process campaigns until it stops. The
    /// service is started after each election, and cancelled when the leader must yield or shortly before the term can no longer be
    /// trusted. The leader resigns only after the service has ended. Requires <c>AddActorsClient</c>.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.Services.AddLeaderService&lt;Mailer&gt;("mailer");
    ///
    /// public sealed class Mailer : ILeaderService
    /// {
    ///     public Task RunAsync(LeaderContext context, CancellationToken stopping) => SendMailsAsync(context.Term, stopping);
    /// }
    /// </code>
    /// </example>
    /// <param name="services">The service collection.</param>
    /// <param name="role">The name of the role: 1 to 512 bytes of UTF-8 without control characters and '/'.</param>
    /// <param name="configure">Configures how this process campaigns.</param>
    /// <exception cref="ArgumentException">The role name or an option is invalid.</exception>
    /// <exception cref="InvalidOperationException">Another type of service was added for this role.</exception>
    public static IServiceCollection AddLeaderService<TService>(
        this IServiceCollection services, string role, Action<LeaderServiceOptions>? configure = null)
        where TService : class, ILeaderService
    {
        ArgumentNullException.ThrowIfNull(services);
        var options = new LeaderServiceOptions();
        configure?.Invoke(options);
        Check(role, options);
        Reserve(services, new RoleService(role, typeof(TService)));

        // Not a LeaderClient of its own: that of ActorsClient uses a clock that also runs while the machine sleeps.
        return services.AddSingleton<IHostedService>(provider => new LeaderServiceHost<TService>(
            role,
            options,
            provider.GetRequiredService<ActorsClient>().Leaders,
            provider.GetRequiredService<IServiceScopeFactory>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<LeaderServiceHost<TService>>>())
        {
            Orleans = provider.GetService<OrleansLifetime>(),
            StandIn = provider.GetService<ProcessStandIn>(),
        });
    }

    /// <summary>Each registration is a candidate of its own, so only one of two services would run.</summary>
    private static void Reserve(IServiceCollection services, RoleService added)
    {
        var rival = services
            .Where(service => service.ServiceType == typeof(RoleService))
            .Select(service => (RoleService)service.ImplementationInstance!)
            .FirstOrDefault(other => other.Role == added.Role && other.Service != added.Service);
        if (rival is not null)
        {
            throw new InvalidOperationException(
                $"The leader services {rival.Service.Name} and {added.Service.Name} both have the role '{added.Role}', so only one of them "
                + "would run. Give each a role of its own. To run both in one process, start them from one leader service.");
        }

        services.AddSingleton(added);
    }

    private static void Check(string role, LeaderServiceOptions options)
    {
        var refusal = LeaderRules.ValidateRole(role) ?? LeaderRules.Validate(options.Campaign.For(options.Candidate)) ?? options.Campaign.Validate();
        if (refusal is not null) throw new ArgumentException(refusal.Detail);
        if (options.Pause < TimeSpan.Zero || options.Pause > TimeSpan.FromHours(1))
        {
            throw new ArgumentException($"The pause of the leader service for role '{role}' is {options.Pause}. Use 0 to 1 h.");
        }
    }

    private sealed record RoleService(string Role, Type Service);
}
