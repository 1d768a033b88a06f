namespace Actors.Security;

/// <summary>A protection that is off without its setting.</summary>
/// <param name="Setting">The setting that switches it on.</param>
/// <param name="Example">The setting as a user writes it.</param>
/// <param name="Word">Letters that mean it in a name with our prefix.</param>
/// <param name="Name">Letters that are specific enough to mean it in any name.</param>
/// <param name="Risk">What happens without it.</param>
internal sealed record Protection(string Setting, string Example, string Word, string Name, string Risk)
{
    internal static Protection Authentication { get; } = new(
        "Actors:Security:OwnerTokenFile", "Actors:Security:OwnerTokenFile", "OWNERTOKEN", "OWNERTOKENFILE", "Callers need no token");

    internal static Protection Encryption { get; } = new(
        "Actors:Storage:SecretKeys", "Actors:Storage:SecretKeys:0", "SECRETKEY", "STORAGESECRETKEYS", "Secrets are stored in clear text");
}
