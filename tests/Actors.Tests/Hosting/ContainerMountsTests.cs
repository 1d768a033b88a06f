using Actors.Cluster;

namespace Actors.Tests.Hosting;

public sealed class ContainerMountsTests
{
    private const string Root = "700 600 0:50 / / rw,relatime master:1 - overlay overlay rw,lowerdir=/l,upperdir=/u";
    private const string Anonymous = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("/var/lib/docker/volumes/shop/_data", "/app/data", "ext4", false)]
    [InlineData("/srv/shop", "/app", "xfs", false)]
    [InlineData("/", "/app/data", "nfs4", false)]
    [InlineData("/srv/shop", "/app/dat", "ext4", true)]
    [InlineData("/srv/shop", "/app/data/backups", "ext4", true)]
    [InlineData("/", "/app/data", "tmpfs", true)]
    [InlineData($"/var/lib/docker/volumes/{Anonymous}/_data", "/app/data", "ext4", true)]
    [InlineData($"/var/lib/containerd/io.containerd.grpc.v1.cri/containers/{Anonymous}/volumes/{Anonymous}", "/app/data", "ext4", true)]
    [InlineData("/var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/data", "/app/data", "ext4", true)]
    public void Only_a_persistent_mount_at_or_above_the_folder_keeps_it(string source, string place, string type, bool isEphemeral)
        => Assert.Equal(isEphemeral, ContainerMounts.IsEphemeral("/app/data", [Root, Mount(source, place, type)]));

    [Theory]
    [InlineData("nfs", true)]
    [InlineData("nfs4", true)]
    [InlineData("cifs", true)]
    [InlineData("smb3", true)]
    [InlineData("ext4", false)]
    public void A_network_share_is_known_by_its_type(string type, bool isShare)
        => Assert.Equal(isShare, ContainerMounts.IsNetworkShare("/app/data", [Root, Mount("/", "/app", type)]));

    [Theory]
    [InlineData("/app", "fuse.gcsfuse", true)]
    [InlineData("/app", "fuse", true)]
    [InlineData("/app", "fuseblk", false)]
    [InlineData("/", "fuse.fuse-overlayfs", false)]
    public void A_bucket_is_a_FUSE_mount(string place, string type, bool isFuse)
        => Assert.Equal(isFuse, ContainerMounts.IsFuse("/app/data", [Root, Mount("/", place, type)]));

    [Theory]
    [InlineData(@"\\server\share\data", true)]
    [InlineData(@"\\?\UNC\server\share", true)]
    [InlineData(@"\\?\C:\data", false)]
    [InlineData(@"C:\data", false)]
    public void A_network_share_is_known_by_its_path(string path, bool isShare) => Assert.Equal(isShare, StoreDisk.IsUnc(path));

    [Fact]
    public void The_nearest_mount_decides()
        => Assert.True(ContainerMounts.IsEphemeral("/app/data", [Root, Mount("/", "/app/data", "tmpfs"), Mount("/srv", "/app", "ext4")]));

    [Fact]
    public void A_place_can_have_a_space()
        => Assert.False(ContainerMounts.IsEphemeral("/my data", [Root, Mount("/srv", @"/my\040data", "ext4")]));

    private static string Mount(string source, string place, string type) => $"701 700 8:1 {source} {place} rw - {type} /dev/sda1 rw";
}
