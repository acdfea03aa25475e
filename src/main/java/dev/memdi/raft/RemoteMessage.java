package dev.memdi.raft;

/** A message that crosses nodes: it has a codec in {@code dev.memdi.raft.wire}. */
public sealed interface RemoteMessage
    permits Replicator.FromPeer,
        Replicator.Write,
        Replicator.Read,
        Replicator.OpenCopy,
        Replicator.ReadLocal,
        Replicator.TransferLeadership,
        Replicator.SkipTo,
        ShardReplica.BootstrapMessage,
        ShardReplica.Invite,
        ShardReplica.Dismiss,
        ShardReplica.AskIfNeeded,
        ShardReplica.NotNeeded,
        ShardReplica.ReadChanges,
        ElectionCoordinator.Ask,
        ElectionCoordinator.Answer,
        CopyReader.Pull,
        CopyReader.Close,
        CopyReader.Told,
        RejectedBurst {}
