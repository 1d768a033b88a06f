using System.Reflection;
using Actors.Cluster;
using Actors.Upgrades;

namespace Actors.Tests.Releases;

public sealed class ClusterFeatureTests
{
    [Theory]
    [InlineData(null, false)]
    [InlineData("", false)]
    [InlineData("0.3.0.0", false)]
    [InlineData("0.4.0.0", true)]
    [InlineData("0.10.0.0", true)]
    public void A_silo_supports_the_features_of_its_release_and_of_earlier_ones(string? release, bool expected)
    {
        Dictionary<string, string> metadata = release is null ? [] : new() { [ClusterFeature.ReleaseItem] = release };

        Assert.Equal(expected, new ClusterFeature(new Version(0, 4)).IsSupportedBy(metadata));
    }

    [Fact]
    public void This_build_supports_every_feature()
    {
        var properties = typeof(ClusterFeature).GetProperties(BindingFlags.Static | BindingFlags.NonPublic);
        var features = properties.Select(property => (ClusterFeature)property.GetValue(null)!).ToList();

        Assert.NotEmpty(features);
        Assert.All(features, feature => Assert.True(feature.IsSupportedBy(SiloMetadataItems.Create())));
    }
}
