using System.Reflection;
using System.Threading.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.RateLimits;

/// <summary>
/// Gives ASP.NET Core's middleware the application's global limiter as a <see cref="CountOnceLimiter{TRequest}"/>. The middleware keeps
/// the limiter that it finds while the host starts; before and after, the options have the application's own. This uses reflection,
/// because a reference would make every client need the ASP.NET Core runtime.
/// </summary>
internal sealed class GlobalLimiterSetup : IHostedLifecycleService
{
    private static readonly Type? OptionsType = Type.GetType(
        "Microsoft.AspNetCore.RateLimiting.RateLimiterOptions, Microsoft.AspNetCore.RateLimiting", throwOnError: false);

    private readonly Lock _gate = new();
    private readonly List<object> _readBeforeStart = [];
    private Phase _phase;
    private Action? _restore;

    private enum Phase
    {
        Before,
        Starting,
        Started,
    }

    internal static void Register(IServiceCollection services)
    {
        if (OptionsType is null) return;
        services.TryAddSingleton<GlobalLimiterSetup>();
        services.AddHostedService(provider => provider.GetRequiredService<GlobalLimiterSetup>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton(
            typeof(IValidateOptions<>).MakeGenericType(OptionsType), typeof(Observer<>).MakeGenericType(OptionsType)));
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _phase = Phase.Starting;
            _readBeforeStart.ForEach(WrapLimiterOf);
        }

        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _phase = Phase.Started;
            _restore?.Invoke();
        }

        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static CountOnceLimiter<TContext> Wrap<TContext>(PartitionedRateLimiter<TContext> own)
    {
        var response = typeof(TContext).GetProperty("Response")!;
        var register = response.PropertyType.GetMethod("RegisterForDispose")!;
        return new CountOnceLimiter<TContext>(own, (context, lease) => register.Invoke(response.GetValue(context), [lease]));
    }

    private void Observe(object options)
    {
        lock (_gate)
        {
            if (_phase == Phase.Before) _readBeforeStart.Add(options);
            if (_phase == Phase.Starting) WrapLimiterOf(options);
        }
    }

    private void WrapLimiterOf(object options)
    {
        var property = OptionsType!.GetProperty("GlobalLimiter")!;
        if (property.GetValue(options) is not { } own) return;

        var wrap = typeof(GlobalLimiterSetup).GetMethod(nameof(Wrap), BindingFlags.NonPublic | BindingFlags.Static)!;
        var wrapped = wrap.MakeGenericMethod(property.PropertyType.GenericTypeArguments).Invoke(null, [own]);
        property.SetValue(options, wrapped);
        _restore += () =>
        {
            if (property.GetValue(options) == wrapped) property.SetValue(options, own);
        };
    }

    /// <summary>
    /// A validator sees the options after all of the application's callbacks. Reading them ourselves would run those too early, before
    /// live settings have arrived.
    /// </summary>
    private sealed class Observer<TOptions>(GlobalLimiterSetup setup) : IValidateOptions<TOptions>
        where TOptions : class
    {
        public ValidateOptionsResult Validate(string? name, TOptions options)
        {
            setup.Observe(options);
            return ValidateOptionsResult.Skip;
        }
    }
}
