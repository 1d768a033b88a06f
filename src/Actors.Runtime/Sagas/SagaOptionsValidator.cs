using Actors.Hosting;
using Actors.Outbound;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.Options;

namespace Actors.Sagas;

/// <summary>Validates the options and the registered definitions together, so that all errors are reported at once.</summary>
internal sealed class SagaOptionsValidator(SagaRegistry registry, SettingsWarnings warnings) : IValidateOptions<SagaOptions>
{
    public ValidateOptionsResult Validate(string? name, SagaOptions options)
    {
        var check = new SettingsCheck("Actors:Sagas")
            .Range(nameof(options.Lease), options.Lease, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5))
            .Range(nameof(options.TakeOversMax), options.TakeOversMax, 2, 1000)
            .Range(nameof(options.ConcurrencyMax), options.ConcurrencyMax, 1, HttpCommandRules.ConcurrencyMax)
            .Range(nameof(options.WaitPeriod), options.WaitPeriod, TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
        OutboundOptionsValidator.RequireHosts(check, nameof(options.FinalConflictHosts), options.FinalConflictHosts);
        foreach (var warning in registry.Warnings) warnings.Log(warning);
        List<string> wrong = [.. check.Result().Failures ?? [], .. registry.Faults];
        wrong.AddRange(CheckKeySecret(options.KeySecret).Concat(CheckSpellings(options.Secrets)));
        return wrong.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(wrong);
    }

    private static IEnumerable<string> CheckSpellings(IDictionary<string, string> secrets)
    {
        foreach (var (name, value) in secrets)
        {
            var other = SettingNames.Underscore(name);
            if (!secrets.TryGetValue(other, out var otherValue) || otherValue == value) continue;
            yield return $"Actors:Sagas:Secrets:{name} and Actors:Sagas:Secrets:{other} have different values. "
                + "If they are one secret, remove one of them. Otherwise rename one.";
        }
    }

    private IEnumerable<string> CheckKeySecret(string? secret)
    {
        if (string.IsNullOrEmpty(secret)) yield break;
        if (secret.Length < DerivedNonces.SecretLengthMin)
        {
            var rule = $"Use at least {DerivedNonces.SecretLengthMin} characters.";
            yield return $"Actors:Sagas:KeySecret (Actors__Sagas__KeySecret) is too short. {rule}";
        }

        // Only the newest version starts sagas.
        foreach (var name in registry.Names)
        {
            if (DerivedNonces.Validate(registry.Newest(name)!.Plan, secret) is { } fault) yield return fault;
        }
    }
}
