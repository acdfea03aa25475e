package dev.memdi.raft;

/** A message that crosses nodes: it has a codec in {@code dev.memdi.raft.wire}. */
public sealed interface RemoteMessage
    permits Replicator.FromPeer,
        Replicator.Write,
        Replicator.Read,
        Replicator.OpenSnapshot,
        Replicator.ReadLocal,
        Replicator.ReadLog,
        Replicator.TransferLeadership,
        Replicator.SkipTo,
        ShardReplica.BootstrapMessage,
        ShardReplica.Invite,
        ShardReplica.Dismiss,
        ShardReplica.AskIfNeeded,
        ShardReplica.NotNeeded,
        ShardReplica.ReadChanges,
        ShardReplica.AwaitKeys,
        ElectionCoordinator.Ask,
        ElectionCoordinator.Answer,
        SnapshotExporter.Pull,
        SnapshotExporter.PullChunk,
        SnapshotExporter.Close,
        SnapshotExporter.Reply,
        LogPage,
        RejectedBurst {}
