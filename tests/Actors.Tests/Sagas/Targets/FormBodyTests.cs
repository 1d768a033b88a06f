using Actors.Sagas.Targets;

namespace Actors.Tests.Sagas;

/// <summary>The JSON of these tests has ' for ".</summary>
public sealed class FormBodyTests
{
    [Theory]
    [InlineData("{'expand[]':['customer','invoice']}", "expand[]=customer&expand[]=invoice")]
    [InlineData("{'shipping[countries][]':['US','CA']}", "shipping[countries][]=US&shipping[countries][]=CA")]
    [InlineData("{'items':[{'price':'a','quantity':2},{'price':'b'}]}", "items[0][price]=a&items[0][quantity]=2&items[1][price]=b")]
    [InlineData("{'items':[{'price':'a'}],'items[0][tax_rates][]':['t']}", "items[0][price]=a&items[0][tax_rates][]=t")]
    public async Task Arrays_can_be_written_as_Stripe_expects_them(string json, string expected)
        => Assert.Equal(expected, await WriteAsync(json));

    /// <summary>A request in doubt is repeated after an upgrade, and a provider refuses its key with another body.</summary>
    [Theory]
    [InlineData("{'to':['a','b']}", "to=a&to=b")]
    [InlineData("{'a':{'b':[1,2],'c[]':[3]}}", "a[b]=1&a[b]=2&a[c[]]=3")]
    [InlineData("{'a[]':[{'b':1}]}", "a[][0][b]=1")]
    public async Task Released_bodies_do_not_change(string json, string expected) => Assert.Equal(expected, await WriteAsync(json));

    private static async Task<string> WriteAsync(string json)
    {
        using var form = FormBody.Create(json.Replace('\'', '"'));
        return Uri.UnescapeDataString(await form.ReadAsStringAsync(TestContext.Current.CancellationToken));
    }
}
