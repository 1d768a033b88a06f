namespace Actors.Calls;

/// <summary>Guards the calls that would show or change the work of every tenant.</summary>
internal static class AllTenants
{
    /// <param name="what">The subject of the message, such as "The feed".</param>
    /// <exception cref="ActorsException">The running code has a tenant.</exception>
    internal static void Require(string what)
    {
        if (Tenants.RefuseUseOf(what) is { } refusal) throw new ActorsException(refusal);
    }
}
