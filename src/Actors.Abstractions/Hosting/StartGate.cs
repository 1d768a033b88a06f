using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Refuses a start with one list: the faults of all options, and of every <see cref="IStartCheck"/>.</summary>
internal sealed class StartGate(IServiceProvider services) : IHostedService
{
    private bool _hasOpened;

    /// <summary>The host creates its services in order, and validates its options only after that. So this one comes first.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(StartGate))) return;
        services.AddSingleton<StartGate>();
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider => provider.GetRequiredService<StartGate>().Open()));
        AddCheck<DroppedArguments>(services);
        AddCheck<UnknownSettings>(services);
    }

    internal static void AddCheck<TCheck>(IServiceCollection services)
        where TCheck : class, IStartCheck
        => services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartCheck, TCheck>());

    /// <summary>Refuses the start for a fault that is known already.</summary>
    internal static void AddFault(IServiceCollection services, string fault)
    {
        AddTo(services);
        services.AddSingleton<IStartCheck>(new KnownFault(fault));
    }

    /// <exception cref="StartRefusedException">There is a fault. A test whose options alone are invalid gets their exception.</exception>
    internal void Check()
    {
        List<string> found = [.. Checks.Where(check => check is not IProductionCheck).SelectMany(check => check.FindFaults())];
        found.AddRange(FindProductionFaults());
        try
        {
            services.GetService<IStartupValidator>()?.Validate();
        }
        catch (Exception exception) when (FailuresOf(exception) is { } invalid)
        {
            if (found.Count == 0 && HostKinds.Of(services) == HostKind.Test) throw;
            found.InsertRange(0, invalid);
        }

        if (found.Count > 0) throw Refuse([.. FindLikelyFaults(), .. found]);
    }

    /// <summary>Call it after a change that can come later than the start's check, such as a mapping in a Startup class.</summary>
    internal void CheckLateChange()
    {
        if (_hasOpened && FindProductionFaults() is { Count: > 0 } faults) throw Refuse(faults);
    }

    /// <summary>Returns the exception that ends the start.</summary>
    internal StartRefusedException Refuse(IEnumerable<string> faults)
    {
        if (HostKinds.Of(services) != HostKind.Test) StartRefusedException.EndProcessIfUnhandled();
        return new StartRefusedException([.. faults.Distinct(StringComparer.Ordinal)]);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private IEnumerable<IStartCheck> Checks => services.GetServices<IStartCheck>();

    private StartGate Open()
    {
        Check();
        _hasOpened = true;
        return this;
    }

    private IEnumerable<string> FindLikelyFaults() => HostKinds.Of(services) == HostKind.Production
        ? Checks.OfType<IProductionCheck>().SelectMany(check => check.FindLikelyFaults())
        : [];

    private List<string> FindProductionFaults()
    {
        if (HostKinds.Of(services) != HostKind.Production) return [];
        List<string> faults = [.. Checks.OfType<IProductionCheck>().SelectMany(check => check.FindFaults())];
        if (faults.Count == 0) return [];

        var environment = services.GetRequiredService<IHostEnvironment>().EnvironmentName;
        return
        [
            .. faults,
            $"The environment is '{environment}'. To try the program on your own machine, and only there, set "
                + "DOTNET_ENVIRONMENT=Development. It then needs no token, folder or key.",
        ];
    }

    private static List<string>? FailuresOf(Exception exception)
    {
        IEnumerable<Exception> all = exception is AggregateException many ? many.Flatten().InnerExceptions : [exception];
        if (!all.All(one => one is OptionsValidationException)) return null;
        return [.. all.Cast<OptionsValidationException>().SelectMany(one => one.Failures)];
    }

    private sealed class KnownFault(string fault) : IStartCheck
    {
        public IEnumerable<string> FindFaults() => [fault];
    }
}
