namespace Actors.Tests.Tenancy;

public sealed class DeclaredTenantTests
{
    [Theory]
    [InlineData("tenantId")]
    [InlineData("Tenant")]
    [InlineData("x-tenant-name")]
    public void A_name_that_looks_like_a_tenant_needs_a_declared_one(string name)
    {
        var refused = Assert.Throws<ArgumentException>(() => ActorsContext.Set(name, "Acme Inc."));
        Assert.Contains("SetTenant", refused.Message);

        using var tenant = ActorsContext.SetTenant("acme");
        using var description = ActorsContext.Set(name, "Acme Inc.");
        Assert.Equal("acme", ActorsContext.Current.Tenant);
    }

    [Theory]
    [InlineData(null, "tenant user")]
    [InlineData("bolt", "tenant user")]
    [InlineData("acme", "tenant tenantPlan user")]
    public void The_values_that_describe_a_tenant_go_with_it(string? next, string names)
    {
        using var tenant = ActorsContext.Set("tenant", "acme");
        using var plan = ActorsContext.Set("tenantPlan", "gold");
        using var user = ActorsContext.Set("user", "ada");

        using var changed = ActorsContext.SetTenant(next);

        Assert.Equal(names.Split(' '), ActorsContext.Current.Keys);
    }

    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    [InlineData("a/b")]
    [InlineData("acme\n")]
    public void A_tenant_that_cannot_be_a_tag_is_refused(string tenant)
        => Assert.StartsWith("Invalid tenant", Assert.Throws<ArgumentException>(() => ActorsContext.SetTenant(tenant)).Message);

    [Theory]
    [InlineData("""{"tenantId":"acme","user":"ada"}""", "acme")]
    [InlineData("""{"tenantId":"acme","tenantName":"Acme Inc."}""", "acme")]
    [InlineData("""{"tenant":"acme","tenantId":"7"}""", "acme")]
    [InlineData("""{"parentTenantId":"1","tenantId":"7"}""", null)]
    [InlineData("""{"tenant":"a/b"}""", null)]
    [InlineData("""{"user":"ada"}""", null)]
    public void A_context_that_release_7_has_stored_keeps_its_tenant(string stored, string? tenant)
    {
        var context = Metadata.Parse($$"""{"context":{{stored}}}""")!.Context!;

        Assert.Equal(tenant, context.Tenant);
        Assert.Equal(tenant is not null, context.Tags.Contains("tenant:acme"));
    }
}
