using Microsoft.Extensions.DependencyInjection;

namespace Actors.Secrets;

/// <summary>Adds what protects the values that were stored before their member became a secret.</summary>
internal static class SecretServices
{
    internal static void AddSecrets(this ISiloBuilder silo)
    {
        silo.Services.AddSingleton<StoredTypes>().AddSingleton<SecretRewriter>().AddHostedService<SecretRewriteService>();
        silo.AddIncomingGrainCallFilter<ReplyMarks>();
    }
}
